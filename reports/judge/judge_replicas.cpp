// Rule 20: the final logs of brokers.
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <map>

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
std::vector<std::int64_t> differences(const Dump& left, const Dump& right) {
    std::int64_t const from = std::max(left.start, right.start);
    std::int64_t const to = std::min(left.hw, right.hw);
    auto const begin_of = [from](const Dump& dump) {
        return std::lower_bound(
            dump.entries.begin(), dump.entries.end(), from,
            [](const ReplicaEntry& entry, std::int64_t wanted) { return entry.offset < wanted; });
    };
    auto const end_of_offset = [](const Dump& dump, auto begin) {
        auto end = begin;
        while (end != dump.entries.end() && end->offset == begin->offset) {
            ++end;
        }
        return end;
    };
    std::vector<std::int64_t> offsets;
    auto l = begin_of(left);
    auto r = begin_of(right);
    while (true) {
        bool const more_left = l != left.entries.end() && l->offset < to;
        bool const more_right = r != right.entries.end() && r->offset < to;
        if (!more_left && !more_right) {
            return offsets;
        }
        if (!more_right || (more_left && l->offset < r->offset)) {
            offsets.push_back(l->offset);
            l = end_of_offset(left, l);
        } else if (!more_left || r->offset < l->offset) {
            offsets.push_back(r->offset);
            r = end_of_offset(right, r);
        } else {
            auto const l_end = end_of_offset(left, l);
            auto const r_end = end_of_offset(right, r);
            if (!std::equal(l, l_end, r, r_end)) {
                offsets.push_back(l->offset);
            }
            l = l_end;
            r = r_end;
        }
    }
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
