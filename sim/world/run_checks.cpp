// Routes each event to its rules, and checks for endless elections and snapshots (L5).
#include "sim/world/run_checks.h"

#include "sim/oracle/post_mortem/wrong_answer.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::PartitionId;

namespace {

void check_elections(Violations& violations, const RaftInvariants& raft,
                     const broker::Topics& topics, Time now, const RunConfig& config) {
    // Followers that hear their leader do not campaign, so elections are bounded by the timeouts
    // that fit into the run, and by transfers that an administrator or a stopping broker starts.
    Duration const least = config.tuning.raft.election_timeout - config.tuning.raft.heartbeat;
    std::int64_t const timeouts =
        now.nanoseconds() / std::max<std::int64_t>(least.nanoseconds(), 1'000'000);
    std::uint64_t const transfers = config.plan.size() * config.brokers;
    std::uint64_t const most = static_cast<std::uint64_t>(timeouts) * 4 + transfers + 4;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        violations.checked(Rule::l5);
        if (raft.elections(info.id) > most) {
            violations.add("L5", 0, [&] {
                return fmt::format("{} had {} leaders in {} s", topics.label(info.id),
                                   raft.elections(info.id), now.nanoseconds() / 1'000'000'000);
            });
        }
    }
}

void check_snapshots(Violations& violations, const std::vector<NodeLife>& lives,
                     std::uint32_t brokers) {
    // Only three causes justify sending a snapshot: a compaction since the previous snapshot, a
    // restart of the follower, or a new leader.
    std::uint64_t started = 0;
    std::uint64_t causes = 0;
    for (const NodeLife& life : lives) {
        started += life.probes.count(broker::Probe::snapshot_started);
        for (broker::Probe const cause :
             {broker::Probe::log_compacted, broker::Probe::leader_elected,
              broker::Probe::recovery_started}) {
            causes += life.probes.count(cause);
        }
    }
    violations.checked(Rule::l5);
    if (started > causes * brokers) {
        violations.add("L5.snapshots", 0, [&] {
            return fmt::format(
                "{} snapshots were sent; elections, restarts and compactions of {} brokers explain "
                "only {}",
                started, brokers, causes * brokers);
        });
    }
}

}  // namespace

RunChecks::RunChecks(const RunConfig& config, const broker::Topics& topics,
                     const VirtualNetwork& network, Recorder& recorder, const Checks& checks)
    : topics_{topics},
      enabled_{checks.invariants},
      truth_{config.brokers, static_cast<std::uint32_t>(topics.partitions().size()),
             [this](PartitionId partition, broker::LogIndex last, broker::Term term) {
                 return logs_.committed_links(partition, last, term);
             },
             config.tuning.wal.durability},
      losses_{config.brokers, static_cast<std::uint32_t>(topics.partitions().size()),
              config.tuning.wal.durability, truth_},
      logs_{topics},
      raft_{{topics, truth_, losses_, logs_, violations_}, config.tuning},
      stream_{
          {topics, truth_, losses_, logs_, violations_, nullptr, &network}, config.tuning, raft_},
      sends_{{topics, truth_, losses_, logs_, violations_, &recorder.times()}, config.tuning},
      owed_{network, topics, violations_},
      records_{config, topics, losses_, logs_, recorder} {
    if (enabled_ && std::ranges::any_of(config.plan, sends_requests)) {
        Evidence const evidence = evidence_of(*this, topics);
        admin_.emplace(AdminChecks{{evidence, recorder.calls()}, {evidence, config.tuning}});
    }
    if (enabled_ && config.offsets_partition) {
        groups_ = std::make_unique<GroupChecks>(
            evidence_of(*this, topics), PartitionId{*config.offsets_partition}, config.tuning);
    }
}

void RunChecks::on_start(std::uint32_t node, const Unreadable& damage) {
    if (enabled_) {
        raft_.on_start(node, damage);
    }
}

void RunChecks::on_clean_stop(std::uint32_t node) {
    if (enabled_) {
        raft_.on_clean_stop(node);
    }
}

void RunChecks::on_down(std::uint32_t node) {
    raft_.on_down(node);
    sends_.on_down(node);
    stream_.on_down(node);
    if (admin_) {
        admin_->moves.on_down(node);
    }
    if (groups_) {
        groups_->on_down(node);
    }
}

void RunChecks::on_disk(std::uint32_t node, PartitionId partition) {
    if (enabled_) {
        raft_.on_disk(node, partition);
    }
}

void RunChecks::on_step(std::uint32_t node, const broker::Node& state, const BrokerStep& step) {
    clock_ = step.clock;
    if (!enabled_) {
        return;
    }
    if (!state.facts().empty()) {
        sends_.on_facts(node, state.facts());
    }
    stream_.on_step(node, state, step);
    if (admin_) {
        admin_->moves.on_step(node, state, step.event, step.clock,
                              step.began_in == broker::NodeState::running);
    }
    if (groups_) {
        groups_->on_step(node, state, step.event, step.clock.monotonic);
    }
}

void RunChecks::on_step_over(std::uint32_t node, const broker::Node& state,
                             const broker::Event& event) {
    if (!enabled_ || state.over()) {
        return;
    }
    stream_.on_step_over(node, state, event);
    if (admin_) {
        admin_->moves.on_step_over(node, state);
    }
}

void RunChecks::on_datagram(std::uint32_t node, ByteSpan datagram) {
    if (enabled_) {
        stream_.on_datagram(node, datagram);
    }
    if (admin_) {
        admin_->moves.on_datagram(node, datagram);
    }
}

RunChecks::Answer RunChecks::on_response(Time now, std::uint32_t node, RequestTag& tag,
                                         ByteSpan payload, const broker::Node& state,
                                         bool draining) {
    if (!enabled_) {
        return {};
    }
    std::uint64_t const successes = sends_.successes();
    std::size_t const violated = violations_.list().size();
    Answer answer;
    answer.epoch = sends_.on_response(node, tag, payload, state);
    stream_.on_response(node, state, tag, payload, sends_.last_response());
    answer.stored = static_cast<std::uint32_t>(sends_.successes() - successes);
    violations_.add_exhibits(violated, [&](const Violation& violation) {
        return exhibit_of(evidence_of(*this, topics_),
                          {node, tag, payload, violation.text, state, clock_.monotonic});
    });
    if (tag.kind == RequestKind::admin) {
        if (std::optional<Move> const move =
                admin_->answers.on_response(node, tag, payload, state)) {
            admin_->moves.on_accepted(*move);
        }
    }
    if (tag.kind == RequestKind::group) {
        groups_->on_response(tag.call, payload, clock_.monotonic);
    }
    for (RequestTag& part : tag.further) {
        part.answer_epoch = term_at(state, PartitionId{part.partition});
    }
    // Record no high watermarks during the final read. That read stops at end offsets sampled
    // earlier, so after a higher watermark it would look as if the watermark had gone back.
    while (std::optional<Promise> const promise = sends_.take_promise()) {
        if (!draining) {
            records_.on_promise(now, node, *promise);
        }
    }
    return answer;
}

void RunChecks::on_settled(std::uint32_t node, const broker::Replica& replica,
                           std::optional<Time> wall) {
    if (enabled_) {
        raft_.check_producers(node, replica);
        if (wall) {
            raft_.check_retention(node, replica, *wall);
        }
    }
}

void RunChecks::on_end(Time now, std::uint32_t node, const broker::Replica& replica) {
    if (enabled_) {
        records_.on_end(now, node, replica);
    }
}

void RunChecks::check_work(Time now, const RunConfig& config, const std::vector<NodeLife>& lives) {
    check_elections(violations_, raft_, topics_, now, config);
    check_snapshots(violations_, lives, config.brokers);
}

}  // namespace brokersim
