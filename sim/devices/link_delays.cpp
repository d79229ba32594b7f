// LinkDelays: updates the total delay per message filter as delay faults begin and end.
#include "sim/devices/link_delays.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace brokersim {

void LinkDelays::begin(std::uint32_t element, MessageFilter filter, Duration by) {
    auto const found = std::ranges::find(sums_, filter, &Sum::filter);
    Sum& sum = found != sums_.end() ? *found : sums_.emplace_back(Sum{filter});
    bool const is_new = delays_.emplace(element, Delay{filter, by, sum.struck}).second;
    CHECK(is_new);
    sum.by += by;
    ++sum.delays;
    if (by > Duration{}) {
        sum.untried.push_back(element);
    }
}

bool LinkDelays::end(std::uint32_t element) {
    auto const delay = delays_.find(element);
    if (delay == delays_.end()) {
        return false;
    }
    auto const sum = std::ranges::find(sums_, delay->second.filter, &Sum::filter);
    sum->by = sum->by - delay->second.by;
    std::erase(sum->untried, element);
    if (--sum->delays == 0) {
        sums_.erase(sum);
    }
    delays_.erase(delay);
    return true;
}

std::optional<std::uint64_t> LinkDelays::chances(std::uint32_t element) const {
    auto const delay = delays_.find(element);
    if (delay == delays_.end()) {
        return std::nullopt;
    }
    return std::ranges::find(sums_, delay->second.filter, &Sum::filter)->struck -
           delay->second.struck_before;
}

Duration LinkDelays::largest(std::uint64_t ends) const {
    Duration added;
    for (const Sum& sum : sums_) {
        added += sum.filter.spans(ends) ? sum.by : Duration{};
    }
    return added;
}

}  // namespace brokersim
