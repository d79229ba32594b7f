// Links: decides which cuts and message faults hit a message.
#include "sim/devices/links.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace brokersim {

Links::Links(std::uint32_t brokers, std::uint32_t clients)
    : brokers_{brokers}, members_{brokers + clients}, cuts_(count()), wanted_(count(), 0) {}

void Links::block(std::uint32_t from, std::uint32_t to, std::uint32_t element, std::uint32_t only) {
    cuts_[number(from, to)].push_back(Cut{element, only});
}

void Links::unblock(std::uint32_t from, std::uint32_t to, std::uint32_t element) {
    std::vector<Cut>& cuts = cuts_[number(from, to)];
    auto const at = std::find_if(cuts.begin(), cuts.end(),
                                 [=](const Cut& cut) { return cut.element == element; });
    CHECK(at != cuts.end());
    cuts.erase(at);
}

bool Links::stops_word(std::uint32_t from, std::uint32_t to, std::uint32_t word) const {
    const std::vector<Cut>& cuts = cuts_[number(from, to)];
    return std::ranges::any_of(cuts, [=](const Cut& cut) { return cut.stops(word); });
}

void Links::mark_cut(std::uint32_t from, std::uint32_t to, std::uint32_t word) {
    for (const Cut& cut : cuts_[number(from, to)]) {
        if (cut.stops(word)) {
            mark_effective(cut.element);
        }
    }
}

void Links::summarise_faults() {
    has_delays_ = !delays_.empty() ||
                  std::ranges::count(faults_, LinkEffect::slow_link, &MessageFault::kind) > 0;
    has_queues_ = std::ranges::any_of(faults_, [](const MessageFault& fault) {
        return fault.kind == LinkEffect::clog || fault.kind == LinkEffect::bandwidth;
    });
}

void Links::begin(const MessageFault& fault) {
    if (fault.kind == LinkEffect::delay) {
        delays_.begin(fault.element, fault.filter(), fault.by);
    } else {
        faults_.push_back(fault);
    }
    summarise_faults();
}

std::optional<MessageFault> Links::end(std::uint32_t element) {
    if (delays_.end(element)) {
        summarise_faults();
        return MessageFault{.element = element, .kind = LinkEffect::delay};
    }
    auto const at = std::find_if(faults_.begin(), faults_.end(), [=](const MessageFault& fault) {
        return fault.element == element;
    });
    if (at == faults_.end()) {
        return std::nullopt;
    }
    MessageFault fault = std::move(*at);
    faults_.erase(at);
    summarise_faults();
    return fault;
}

std::uint64_t Links::chances(std::uint32_t element) const {
    for (const MessageFault& fault : faults_) {
        if (fault.element == element) {
            return fault.chances;
        }
    }
    return delays_.chances(element).value_or(0);
}

void Links::lift_all() {
    for (std::vector<Cut>& cuts : cuts_) {
        cuts.clear();
    }
    faults_.clear();
    delays_ = {};
    summarise_faults();
}

std::int64_t Links::slowed(std::uint64_t ends, std::uint32_t word) {
    constexpr std::int64_t factor_max = 1'000'000'000'000;
    std::int64_t factor = 1;
    for (MessageFault& fault : faults_) {
        if (fault.kind == LinkEffect::slow_link && fault.strikes(ends, word) && fault.factor > 1) {
            factor = std::min<std::int64_t>(factor * fault.factor, factor_max);
            if (++fault.chances == 1) {
                mark_effective(fault.element);
            }
        }
    }
    return factor;
}

Duration Links::added_delay(std::uint64_t ends, std::uint32_t word) {
    return delays_.strike(ends, word, [this](std::uint32_t element) { mark_effective(element); });
}

Duration Links::delay_of(std::uint32_t from, std::uint32_t to, Duration latency_max) const {
    Duration slowed = latency_max;
    Duration added = delays_.largest(broker_bit(from) | broker_bit(to));
    for (const MessageFault& fault : faults_) {
        if (!fault.filter().spans(broker_bit(from) | broker_bit(to))) {
            continue;
        }
        if (fault.kind == LinkEffect::reorder) {
            added += fault.by * 10;  // the cap of the random delay
        } else if (fault.kind == LinkEffect::slow_link && fault.factor > 1) {
            slowed = slowed_by(slowed, fault.factor);
        }
    }
    return slowed - latency_max + added;
}

LinkState Links::state_of(std::uint32_t from, std::uint32_t to, Duration latency_max,
                          Duration delay_max) const {
    constexpr std::uint64_t loss_max = 1'000'000'000 / 16;
    std::uint64_t loss = 0;  // parts per billion
    bool holds_back = cut(from, to);
    for (const MessageFault& fault : faults_) {
        if (!fault.filter().spans(broker_bit(from) | broker_bit(to))) {
            continue;
        }
        if (fault.kind == LinkEffect::drop) {
            loss += fault.probability.parts_per_billion;
        } else if (fault.kind == LinkEffect::clog || fault.kind == LinkEffect::bandwidth) {
            holds_back = true;
        }
    }
    if (holds_back || loss > loss_max ||
        latency_max + delay_of(from, to, latency_max) > delay_max) {
        return LinkState::fails;
    }
    return loss > 0 ? LinkState::loses : LinkState::carries;
}

void Links::mark_effective(std::uint32_t element) {
    if (element == UINT32_MAX) {
        return;
    }
    if (element >= is_effective_.size()) {
        is_effective_.resize(element + 1);
    }
    if (!is_effective_[element]) {
        is_effective_[element] = true;
        effective_.push_back(element);
    }
}

std::vector<std::uint32_t> Links::take_effective() {
    for (std::uint32_t const element : effective_) {
        is_effective_[element] = false;
    }
    return std::exchange(effective_, {});
}

}  // namespace brokersim
