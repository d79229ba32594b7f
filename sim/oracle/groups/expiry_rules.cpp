// Bounds the age of each offset from above and from below.
#include "sim/oracle/groups/expiry_rules.h"

#include "broker_core/broker/full_disk.h"
#include "broker_core/groups/coordinator.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using namespace broker::literals;

void ExpiryRules::on_arrival(const GroupCall& call) {
    const auto* const commit = call.as<broker::protocol::OffsetCommitRequest>();
    if (commit == nullptr || commit->topics.empty() || commit->topics[0].partitions.empty()) {
        return;
    }
    constexpr std::int64_t endless_ms = 1'000'000'000'000;
    Commit asked{elapsed_, std::nullopt};
    if (commit->retention_ms >= 0) {
        asked.retention = 1_ms * std::min(commit->retention_ms, endless_ms);
    }
    asked_.emplace(commit->topics[0].partitions[0].metadata.value_or(""), asked);
}

void ExpiryRules::on_step(const AtBroker& at, const CoordinatorView& view, const LogPlace& place) {
    auto const [term, before] = std::exchange(clocks_[at.node], {place.term, at.now});
    Duration const passed = violations_.now() - std::exchange(stepped_at_, violations_.now());
    elapsed_ += std::max(passed, term == place.term ? at.now - before : Duration{});
    auto const appends = [this](const broker::Fact& fact) {
        return fact.kind == broker::FactKind::accepted && fact.partition == offsets_;
    };
    if (std::ranges::any_of(at.broker.facts(), appends)) {
        allow_expiry(view, place);
    }
    if (place < latest_) {
        return;  // it is deposed, and stores nothing more
    }
    if (std::exchange(latest_, place).term != place.term) {
        Duration const moment = std::min(tuning_.groups.offsets_retention / 16, 1_s);
        Duration const counted = std::max(idle_at_ - resumed_at_ - moment, Duration{}) / 2;
        for (auto& [item, age] : kept_) {
            age = {age.earlier + (age.since == resumed_at_ ? counted : Duration{}), at.now};
        }
        resumed_at_ = idle_at_ = at.now;
    }
    const broker::Replica& replica = *at.broker.replica(offsets_);
    const broker::raft::Raft& raft = replica.raft();
    bool const is_idle = raft.commit() == raft.log().last_index() &&
                         raft.leadership().accepts_proposals() &&
                         !broker::rejects_records(raft, replica.wal());
    if (is_idle) {
        idle_at_ = at.now;
        for (const auto& [name, group] : view.groups) {
            if (group.is_formed()) {
                occupied_[name] = elapsed_;
            }
        }
    }
    check_kept(at, view, is_idle);
}

void ExpiryRules::allow_expiry(const CoordinatorView& view, const LogPlace& place) {
    for (const auto& [name, group] : view.groups) {
        if (!group.members.empty()) {
            continue;
        }
        commits_.allow_expiry(name, place, [&, occupied = occupied_[name]](std::string_view mark) {
            const Commit& commit = asked_.find(mark)->second;
            return commit.retention ? elapsed_ - commit.arrived >= *commit.retention
                                    : elapsed_ - std::max(commit.arrived, occupied) >=
                                          tuning_.groups.offsets_retention;
        });
    }
}

void ExpiryRules::check_kept(const AtBroker& at, const CoordinatorView& view, bool is_idle) {
    const broker::GroupTuning& tuning = tuning_.groups;
    std::map<Item, Age> known = std::exchange(kept_, {});
    auto const check = [&](const Item& item, Duration retention) {
        Age const age = known.try_emplace(item, Age{{}, at.now}).first->second;
        kept_.emplace(item, age);
        Duration const kept_for = age.earlier + (at.now - age.since);
        require("L8.expiry", !is_idle || kept_for <= retention + budgets::lateness, at.node,
                "keeps {} of the empty group {} after {}, with a retention of {}",
                std::get<1>(item).topic.empty() ? "the generation" : "an offset", std::get<0>(item),
                kept_for, retention);
    };
    for (const auto& [name, group] : view.groups) {
        if (!group.members.empty()) {
            continue;
        }
        if (!group.has_offsets) {
            check({name, {}, {}}, std::min(tuning.empty_retention, tuning.offsets_retention));
            continue;
        }
        for (const auto& [of, committed] : *at.broker.coordinator()->offsets().find(name)) {
            if (auto const commit = asked_.find(committed.metadata); commit != asked_.end()) {
                check({name, of, committed.metadata},
                      commit->second.retention.value_or(tuning.offsets_retention));
            }
        }
    }
}

}  // namespace brokersim
