// Routes each event to its rules, and checks for endless elections and snapshots (L5).
#include "sim/world/run_checks.h"

#include "broker_core/server/blocking_disk.h"
#include "sim/oracle/post_mortem/wrong_answer.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::PartitionId;

namespace {

/// Whether a leader has no more duties, because its broker is exiting or deleting the partition.
bool is_off_duty(broker::NodeState state, const broker::Replica& replica) {
    return state == broker::NodeState::syncing || replica.deleted();
}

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
      beliefs_{{topics, truth_, losses_, logs_, violations_},
               config.tuning.raft.commit_before_own_sync},
      returns_{{topics, truth_, losses_, logs_, violations_}, config.tuning},
      successors_{Evidence{topics, truth_, losses_, logs_, violations_}},
      tails_{{topics, truth_, losses_, logs_, violations_}, config.tuning},
      leaders_{{topics, truth_, losses_, logs_, violations_}, config.tuning},
      sends_{{topics, truth_, losses_, logs_, violations_, &recorder.times()}, config.tuning},
      owed_{network, topics, violations_},
      held_{{topics, truth_, losses_, logs_, violations_}, network, config.tuning},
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
    beliefs_.on_down(node);
    returns_.on_down(node);
    successors_.on_down(node);
    tails_.on_down(node);
    leaders_.on_down(node);
    held_.on_down(node);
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

[[gnu::flatten]] void RunChecks::on_step(std::uint32_t node, const broker::Node& state,
                                         const Step& step) {
    clock_ = step.clock;
    if (!enabled_) {
        return;
    }
    leaders_.begin_step(node, state);
    if (step.late_deadline < clock_.monotonic) {
        leaders_.on_overdue_timer(node, clock_.monotonic - step.late_deadline);
    }
    if (!state.facts().empty()) {
        sends_.on_facts(node, state.facts());
        leaders_.before_facts(node, state);
        raft_.on_step(node, state, step.clock.wall, step.damage_met);
        leaders_.on_facts(node, state, step.event, raft_.members(), step.clock.monotonic);
    }
    if (admin_) {
        admin_->moves.on_step(node, state, step.event, step.clock,
                              step.began_in == broker::NodeState::running);
    }
    if (groups_) {
        groups_->on_step(node, state, step.event, step.clock.monotonic);
    }
    // This includes the last step of a process, whose messages are still sent.
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&step.event)) {
        leaders_.on_heard(node, *datagram, step.clock.monotonic);
    }
    if (!state.over()) {
        check_beliefs(node, state, step);
        for (PartitionId const partition : state.stepped()) {
            check_stepped(node, state, partition, step.event);
        }
        returns_.on_step(node, state, step.clock.monotonic);
    }
}

void RunChecks::check_beliefs(std::uint32_t node, const broker::Node& state, const Step& step) {
    const broker::Event& event = step.event;
    auto const look_at = [&](PartitionId partition) {
        if (const broker::Replica* const replica = state.replica(partition)) {
            beliefs_.on_step(node, *replica);
        }
    };
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&event)) {
        std::optional<PartitionId> const partition = datagram_partition(datagram->bytes);
        const broker::Replica* const replica = partition ? state.replica(*partition) : nullptr;
        if (replica != nullptr) {
            beliefs_.on_step(node, *replica);
        }
        // A deleted replica gets input until its removal begins, which a stopping broker postpones.
        if (replica != nullptr && step.began_in != broker::NodeState::syncing &&
            std::ranges::count(state.stepped(), *partition) > 0) {
            if (replica->leads()) {
                leaders_.on_delivered(node, *replica, datagram->bytes, clock_.monotonic);
            } else if (replica->serving() && !replica->deleted()) {
                leaders_.on_delivered_to_follower(node, *replica, datagram->bytes,
                                                  clock_.monotonic);
            }
        }
    } else if (const auto* const done = std::get_if<broker::DiskDone>(&event);
               done != nullptr &&
               broker::partition_of(done->op) != broker::server::whole_directory) {
        look_at(broker::partition_of(done->op));
    } else if (!std::holds_alternative<broker::RequestReceived>(event)) {
        for (PartitionId const partition : state.stepped()) {
            look_at(partition);
        }
    }
}

void RunChecks::check_stepped(std::uint32_t node, const broker::Node& state, PartitionId partition,
                              const broker::Event& event) {
    const broker::Replica* const replica = state.replica(partition);
    if (replica != nullptr && replica->leads()) {
        if (!is_off_duty(state.state(), *replica)) {
            // Check the leader after every step, since its timers may fire in a step of any kind.
            leaders_.on_leader_step(node, *replica);
            if (std::holds_alternative<broker::DeadlineReached>(event)) {
                leaders_.on_leader_timer(node, *replica, clock_.monotonic);
            }
        }
        successors_.on_step(node, state, *replica);
    }
    tails_.on_step(node, partition, replica, clock_.monotonic);
}

void RunChecks::on_datagram(std::uint32_t node, broker::BrokerId to, ByteSpan datagram) {
    if (enabled_) {
        leaders_.on_datagram(node, to, datagram, clock_.monotonic);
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
    leaders_.on_answer(node, tag, payload, state, clock_.monotonic);
    answer.stored = static_cast<std::uint32_t>(sends_.successes() - successes);
    held_.on_response(node, state, tag, sends_.last_response(), clock_.monotonic);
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
