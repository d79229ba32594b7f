// Tables for histories with missing information: copies from unrecorded retries, and consumers that
// a rebalance or a seek moved.
#include "reports/judge/consumer_positions.h"
#include "reports/judge/judge_tables.h"

#include <algorithm>

namespace brokersim::reports {

void Tables::find_last_sent() {
    if (!history.config.realtime) {
        return;
    }
    last_sent_.resize(slot_total_);
    for (const KeyTable& key : keys) {
        std::uint32_t latest = 0;
        // After a legal loss, offsets are used again: their order proves nothing.
        std::uint32_t const count = key.first_budget == none ? key.slot_count : 0;
        for (std::uint32_t slot = key.first_slot; slot < key.first_slot + count; ++slot) {
            last_sent_[slot] = latest;
            std::uint32_t index = sightings[slot].message == none ? none : slot;
            for (; index != none; index = sightings[index].next_in_slot) {
                const Message& message = pairing.messages[sightings[index].message];
                const Send* const send = send_of(message);
                if (send != nullptr && send->invoked != none &&
                    !history.is_counted(message.value)) {
                    latest = std::max(latest, send->invoked);
                }
            }
        }
    }
}

std::uint32_t Tables::copies_allowed(const Message& message) const {
    const Send& send = *send_of(message);
    if (send.copies_max != unlimited) {
        return send.copies_max;
    }
    std::uint32_t explained = 0;
    for (std::uint32_t index = message.sightings; index != none;
         index = sightings[index].next_of_message) {
        bool const late = !last_sent_.empty() && send.status == Status::acked &&
                          !history.is_counted(message.value) &&
                          last_sent_[slot_of_sighting(index)] > send.completed;
        bool const observed = (sightings[index].flags & sighting::observed) != 0;
        explained += observed && !late ? 1U : 0U;
    }
    return std::max(explained, 1U);
}

void Tables::find_passed() {
    passed_.resize(keys.size());
    ConsumerPositions positions{history.names.process_count()};
    auto const on_assign = [&](std::uint32_t position) {
        positions.drop(history, history.ops()[position]);
    };
    auto const on_poll = [&](const CompletedPoll& poll) {
        const History::Op& op = history.ops()[poll.op];
        if (op.type != OpType::ok) {
            return;
        }
        for (const History::StoredPart& part : history.parts(op)) {
            // An empty part has no key, and no records.
            for (const Record& record : history.records(part.records)) {
                std::int64_t& previous = positions.of(op.process, part.key).offset;
                if (previous != absent && record.offset > previous + 1) {
                    passed_[part.key].push_back({previous, record.offset});
                }
                previous = record.offset;
            }
            // A reader of uncommitted records covers also those that the others will not see.
            if (part.records.count != 0 && !poll.reads_uncommitted &&
                (history.config.unknown.rebalances != Choice::yes || part.from != absent)) {
                auto const last =
                    std::ranges::max(history.records(part.records), {}, &Record::offset);
                passed_[part.key].emplace_back(part.from == absent ? absent : part.from - 1,
                                               last.offset + 1);
            }
        }
    };
    each_consumer_op(on_poll, on_assign);
    for (auto& ranges : passed_) {
        std::sort(ranges.begin(), ranges.end());
        std::int64_t reached = absent;
        for (auto& [before, behind] : ranges) {
            reached = std::max(reached, behind);
            behind = reached;
        }
    }
}

bool Tables::was_passed(const KeyTable& key, std::int64_t offset) const {
    // The ends are running maxima, so only the last range that begins before the offset matters.
    const auto& ranges = passed_[static_cast<std::size_t>(&key - keys.data())];
    auto const behind = std::lower_bound(ranges.begin(), ranges.end(), offset,
                                         [](const std::pair<std::int64_t, std::int64_t>& range,
                                            std::int64_t wanted) { return range.first < wanted; });
    return behind != ranges.begin() && (behind - 1)->second > offset;
}

}  // namespace brokersim::reports
