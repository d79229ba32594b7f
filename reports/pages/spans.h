// Spans: the periods in which a broker ran, was in one state, or led a partition.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <set>

namespace brokersim::reports {

struct Span {
    enum class Kind : std::uint8_t {
        // A broker is always in one of these four states.
        down,
        bare,  // it has no replica
        recovers,
        serves,
        runs,   // one process, from its start to its end
        leads,  // begin.partition
    };
    Kind kind;
    Moment begin;  // of a broker's first span: one with only its node
    std::int64_t end_ns;
};

/// All spans of one broker, in the order in which they began.
inline std::vector<Span> spans_of(const Timeline& timeline, std::uint32_t node) {
    using enum Span::Kind;
    std::vector<Span> spans{{down, {.node = node}, timeline.end_ns()}};
    std::size_t state = 0;
    std::map<std::int64_t, std::size_t> open;  // by partition, its leadership; -1: the process
    std::set<std::uint32_t> replicas;
    for (const Moment& moment : timeline.moments) {
        if (moment.node != node) {
            continue;
        }
        auto const begin = [&](Span::Kind kind) {
            spans.push_back({kind, moment, timeline.end_ns()});
            return spans.size() - 1;
        };
        auto const enter = [&](Span::Kind kind) {
            spans[state].end_ns = moment.time_ns;
            state = begin(kind);
        };
        if (moment.change >= Change::started && moment.change <= Change::broke) {
            for (const auto& [partition, span] : std::exchange(open, {})) {
                spans[span].end_ns = moment.time_ns;
            }
            replicas.clear();
            enter(moment.change == Change::started ? bare : down);
        }
        if (moment.change == Change::started) {
            open[-1] = begin(runs);
        } else if (moment.change == Change::opened) {
            replicas.insert(moment.partition);
            spans[state].kind = recovers;
        } else if (moment.change == Change::serving) {
            replicas.insert(moment.partition);
            if (spans[state].kind != serves) {
                enter(serves);
            }
        } else if (moment.change == Change::deleted && replicas.erase(moment.partition) > 0 &&
                   replicas.empty()) {
            enter(bare);
        } else if (moment.change == Change::became_leader ||
                   moment.change == Change::stepped_down) {
            if (auto const led = open.extract(moment.partition)) {
                spans[led.mapped()].end_ns = moment.time_ns;
            }
            if (moment.change == Change::became_leader) {
                open[moment.partition] = begin(leads);
            }
        }
    }
    return spans;
}

}  // namespace brokersim::reports
