// Rule 20: the final logs of brokers.
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

namespace brokersim::reports {

namespace {

struct Dump {
    std::uint32_t node;
    std::int64_t start;
    std::int64_t hw;
    std::vector<ReplicaEntry> entries;  // in ascending order of offset
};

/// The offsets, in the committed range of both dumps, at which their entries differ or one has
/// none.
std::set<std::int64_t> differences(const Dump& left, const Dump& right) {
    std::int64_t const from = std::max(left.start, right.start);
    std::int64_t const to = std::min(left.hw, right.hw);
    auto const committed = [&](const Dump& dump) {
        auto const begin = std::ranges::lower_bound(dump.entries, from, {}, &ReplicaEntry::offset);
        return std::span{begin, std::ranges::lower_bound(begin, dump.entries.end(), to, {},
                                                         &ReplicaEntry::offset)};
    };
    std::vector<ReplicaEntry> unmatched;
    if (!std::ranges::equal(committed(left), committed(right))) {
        std::ranges::set_symmetric_difference(committed(left), committed(right),
                                              std::back_inserter(unmatched));
    }
    std::set<std::int64_t> offsets;
    for (const ReplicaEntry& entry : unmatched) {
        offsets.insert(entry.offset);
    }
    return offsets;
}

}  // namespace

/// Rule 20: two final logs differ in (epoch, value) at an offset in [larger start, smaller hw), or
/// one lacks it.
void replica_divergence(const History& history, std::span<const std::uint32_t> positions,
                        Findings& findings) {
    std::map<KeyId, std::map<std::uint32_t, Dump>> dumps;  // by broker; the last dump counts
    for (std::uint32_t const position : positions) {
        const History::Op& op = history.ops()[position];
        const History::Fact& fact = history.fact_of(op);
        auto const entries = history.entries(op);
        Dump dump{fact.node, fact.first, fact.second, {entries.begin(), entries.end()}};
        if (!std::is_sorted(dump.entries.begin(), dump.entries.end())) {
            std::sort(dump.entries.begin(), dump.entries.end());
        }
        dumps[op.key].insert_or_assign(fact.node, std::move(dump));
    }
    for (const auto& [key, by_node] : dumps) {
        for (auto left = by_node.begin(); left != by_node.end(); ++left) {
            for (auto right = std::next(left); right != by_node.end(); ++right) {
                findings.look(Code::replica_divergence);
                for (std::int64_t const offset : differences(left->second, right->second)) {
                    findings.add(Code::replica_divergence,
                                 {findings.key(key), Findings::number("offset", offset),
                                  Findings::numbers("nodes", {left->first, right->first})});
                }
            }
        }
    }
}

}  // namespace brokersim::reports
