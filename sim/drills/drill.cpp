// Runs the drill that a plan names, and implements the operator's common steps.
#include "sim/drills/drill.h"

#include "sim/drills/operator.h"
#include "sim/engine/check_tripped.h"

#include <array>
#include <sstream>

namespace brokersim {

using broker::BrokerId;

DrillOutcome run_drill(const DrillPlan& plan) {
    // In the order of DrillAction, after `any`.
    constexpr std::array drills = {start_on_incomplete_copy,
                                   start_with_wrong_flags,
                                   migrate_directory,
                                   join_with_other_flags,
                                   join_on_foreign_directory,
                                   append_topic,
                                   repair_partition,
                                   misuse_repair_flag,
                                   restore_older_copies,
                                   start_on_full_disk,
                                   restart_after_stop,
                                   start_after_crash,
                                   give_order,
                                   compare_frames};
    static_assert(drills.size() == drill_action_count);
    DrillOutcome outcome;
    try {
        Operator op{plan, outcome};
        drills.at(static_cast<std::size_t>(plan.action) - 1)(op);
    } catch (const Operator::Breached&) {
        return outcome;
    } catch (const DrillCluster::TooLong&) {
        outcome.story.emplace_back("the drill is abandoned, because it takes too many steps");
    } catch (const CheckTripped& tripped) {
        outcome.failed_check = tripped.failure;
    }
    return outcome;
}

Operator::Operator(const DrillPlan& drill_plan, DrillOutcome& outcome)
    : plan{drill_plan},
      random{plan.seed, "drill"},
      cluster{plan.seed, topics(), plan.now},
      outcome_{outcome} {}

broker::Topics Operator::other_topics(std::vector<broker::TopicConfig> list,
                                      std::uint32_t added_brokers) const {
    std::vector<broker::DiskUuid> disks;
    for (BrokerId id{1}; id.value() <= topics().brokers(); ++id) {
        disks.push_back(topics().formed_with(id).disk);
    }
    disks.resize(disks.size() + added_brokers, broker::DiskUuid{1});
    return {std::move(list), topics().brokers() + added_brokers, std::move(disks), true};
}

std::size_t Operator::mistype_topics(std::vector<broker::TopicConfig>& list) {
    std::size_t const kept = random.below(list.size());
    auto const topic = list.begin() + static_cast<std::ptrdiff_t>(kept);
    std::uint64_t const way = random.below(5);
    if (way == 0 && list.size() > 1) {
        tell("its flags lack the topic {}", topic->name);
        list.erase(topic);
    } else if (way == 1 && kept + 1 < list.size()) {
        tell("its flags list {} after the next topic", topic->name);
        std::iter_swap(topic, topic + 1);
    } else if (way == 2) {
        tell("its flags give {} another partition", topic->name);
        ++topic->partitions;
    } else if (way >= 3 && !topic->replicas.empty() && coin()) {
        tell("its flags do not say where the replicas of {} are", topic->name);
        topic->replicas.clear();
    } else if (way == 3 && topic->replication_factor > 1) {
        tell("its flags give {} fewer replicas", topic->name);
        --topic->replication_factor;
    } else {
        tell("its flags have another name for {}", topic->name);
        topic->name = "drill";
    }
    return kept;
}

Duration Operator::a_while() const {
    const broker::Tuning& tuning = flags().tuning;
    return (tuning.raft.election_timeout + tuning.wal.group_window) * 7 +
           tuning.raft.election_jitter * 2;
}

Duration Operator::patience() const {
    return a_while() * 4 + flags().tuning.broker.shutdown_grace + Duration{1'000'000'000};
}

bool Operator::start(const DiskImage& files, const broker::server::ServerConfig& with) {
    host().load(files);
    return cluster.start(plan.target, with);
}

bool Operator::recover() {
    cluster.run_until([this] { return !host().is_up() || host().server().node().serving(); },
                      patience());
    return host().is_up() && host().server().node().serving();
}

DiskImage Operator::stop() {
    return coin() ? stop_gracefully() : host().unload();
}

DiskImage Operator::stop_gracefully() {
    cluster.signal_stop(plan.target);
    cluster.run_until([this] { return !host().is_up(); }, patience());
    return host().unload();
}

std::uint32_t Operator::start_peers() {
    std::uint32_t running = 0;
    for (const DrillBroker& peer : plan.brokers) {
        if (peer.flags.id != plan.target && peer.directory) {
            cluster[peer.flags.id].load(*peer.directory);
            running += cluster.start(peer.flags.id, peer.flags) ? 1U : 0U;
        }
    }
    return running;
}

bool Operator::start_cluster() {
    if (start_peers() + 1 < plan.brokers.size() || !start(directory(), flags())) {
        return false;
    }
    cluster.run_for(a_while());
    return true;
}

std::optional<BrokerId> Operator::settled_leader(broker::PartitionId partition) {
    for (const DrillBroker& one : plan.brokers) {
        const broker::Replica* const replica = cluster[one.flags.id].serving(partition);
        if (replica != nullptr && replica->watermark_known() && !replica->records().ending() &&
            !replica->raft().configuration().joint() &&
            replica->raft().membership().changed_at() <= replica->raft().anchor()) {
            return one.flags.id;
        }
    }
    return std::nullopt;
}

std::vector<BrokerId> Operator::settled_voters(broker::PartitionId partition) {
    std::optional<BrokerId> const leader = settled_leader(partition);
    return leader ? broker::raft::ids_of(
                        cluster[*leader].serving(partition)->raft().configuration().voters)
                  : std::vector<BrokerId>{};
}

void Operator::tell_log() {
    std::istringstream lines{host().log()};
    for (std::string line; std::getline(lines, line);) {
        tell("  n{} logs: {}", plan.target.value(), line);
    }
}

void Operator::expect(bool holds, std::string_view rule, std::string_view otherwise,
                      std::source_location where) {
    outcome_.is_judged = true;
    if (holds) {
        return;
    }
    std::string text = fmt::format("in a drill on a copy, n{} {}", plan.target.value(), otherwise);
    std::string_view separator = ". Before that: ";
    for (const std::string& line : outcome_.story) {
        if (!line.starts_with(' ')) {
            (text += std::exchange(separator, "; ")) += line;
        }
    }
    outcome_.breach = {std::string{rule}, std::move(text), where};
    throw Breached{};
}

}  // namespace brokersim
