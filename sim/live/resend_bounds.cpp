// Bounds how often a message was resent, from total transmissions, latencies and epoch changes.
#include "sim/live/resend_bounds.h"

#include <algorithm>

namespace brokersim {

void ResendBounds::on_send() {
    messages_.push_back({.reports_before = static_cast<std::uint32_t>(changes_.size())});
}

void ResendBounds::on_delivery(std::uint32_t message, const DeliveryReport& delivery) {
    // Wait for two more statistics reports: another thread collects them, so the next report may
    // predate this delivery.
    reports_needed_ = changes_.size() + 2;
    messages_[message].delivery = delivery;
    messages_[message].reports_after = static_cast<std::uint32_t>(reports_needed_);
    acknowledged_ += delivery.result == DeliveryReport::Result::acknowledged ? 1U : 0U;
    has_lost_count_ |= delivery.partition_vanished;
}

void ResendBounds::on_statistics(const ProducerStatistics& statistics) {
    std::int64_t const new_ids =
        std::max<std::int64_t>(statistics.ids_assigned - latest_.ids_assigned, 0);
    std::int64_t const epoch = std::max(statistics.epoch, new_ids > 0 ? 0 : latest_.epoch);
    std::int64_t const raised = new_ids > 0 ? epoch : epoch - latest_.epoch;
    std::int64_t const replaced_ids =
        latest_.ids_assigned == 0 && new_ids > 0 ? new_ids - 1 : new_ids;
    changes_.push_back(changes_by(changes_.size()) + replaced_ids + raised);
    has_lost_count_ |= statistics.transmissions < latest_.transmissions;
    latest_ = {statistics.transmissions, latest_.ids_assigned + new_ids, epoch};
}

std::uint64_t ResendBounds::total_resends_max() const {
    return transmissions_max() - std::min(transmissions_max(), acknowledged_);
}

std::int64_t ResendBounds::changes_by(std::size_t reports) const {
    reports = std::min(reports, changes_.size());
    return reports == 0 ? 0 : changes_[reports - 1];
}

std::uint32_t ResendBounds::attempts_max(std::uint32_t message) const {
    constexpr std::uint64_t resends_max = 1'000'000;
    // Newer versions of librdkafka limit a backoff to a second, and shorten it by up to a fifth.
    std::int64_t const pause_ns =
        std::clamp<std::int64_t>(retry_backoff_.nanoseconds() / 5 * 4, 1, 800'000'000);
    auto const pauses =
        static_cast<std::uint64_t>(messages_[message].delivery.latency.nanoseconds() / pause_ns);
    return static_cast<std::uint32_t>(1 + std::min({total_resends_max(), pauses, resends_max}));
}

std::uint32_t ResendBounds::epochs_max(std::uint32_t message) const {
    const Message& sent = messages_[message];
    return static_cast<std::uint32_t>(1 + changes_by(sent.reports_after) -
                                      changes_by(sent.reports_before));
}

reports::OpType ResendBounds::outcome(std::uint32_t message) const {
    switch (messages_[message].delivery.result) {
        case DeliveryReport::Result::acknowledged:
            return reports::OpType::ok;
        case DeliveryReport::Result::given_up:
            return total_resends_max() == 0 ? reports::OpType::fail : reports::OpType::info;
        case DeliveryReport::Result::refused:
            return attempts_max(message) == 1 ? reports::OpType::fail : reports::OpType::info;
        case DeliveryReport::Result::unknown:
            break;
    }
    return reports::OpType::info;
}

}  // namespace brokersim
