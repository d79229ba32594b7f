// Operator: the steps that all drills share, and their verdict.
#pragma once

#include "sim/drills/drill.h"
#include "sim/drills/drill_cluster.h"

#include <fmt/core.h>

namespace brokersim {

class Operator {
public:
    /// Ends a drill at its first breach.
    struct Breached {};

    Operator(const DrillPlan& drill_plan, DrillOutcome& outcome);

    [[nodiscard]] const broker::Topics& topics() const { return *flags().topics; }
    /// The same cluster with another list of topics, and perhaps further brokers.
    [[nodiscard]] broker::Topics other_topics(std::vector<broker::TopicConfig> list,
                                              std::uint32_t added_brokers = 0) const;
    /// Those of an ordinary start of the target.
    [[nodiscard]] const broker::server::ServerConfig& flags() const { return target().flags; }
    /// The target's directory in the run.
    [[nodiscard]] const DiskImage& directory() const { return target().directory.value(); }
    /// The target's machine.
    [[nodiscard]] DrillHost& host() { return cluster[plan.target]; }

    template <class Item>
    const Item& pick(const std::vector<Item>& items) {
        return items[random.below(items.size())];
    }
    bool coin() { return random.below(2) == 0; }

    /// Changes the list so that some partition id means something else, or nothing. Returns how
    /// many topics, from the first on, stay the same.
    std::size_t mistype_topics(std::vector<broker::TopicConfig>& list);

    /// The time that a broker may take for a recovery, an election or a stop, with a wide margin.
    [[nodiscard]] broker::Duration patience() const;
    /// Long enough for a few elections, and for --force-leader to act.
    [[nodiscard]] broker::Duration a_while() const;

    /// Starts the target on these files. Returns false if it refuses or loses power.
    bool start(const DiskImage& files, const broker::server::ServerConfig& with);
    /// Runs until the target has recovered its logs. Returns false if it ends first.
    bool recover();
    /// Kills the target or stops it gracefully, and returns its files.
    DiskImage stop();
    DiskImage stop_gracefully();
    /// Starts the other brokers on their own directories. Returns how many run.
    std::uint32_t start_peers();
    /// Starts all brokers, and lets them come to rest. Returns false if one takes no part.
    bool start_cluster();
    /// The broker that leads the partition, if it is not changing the voters or deleting it.
    [[nodiscard]] std::optional<broker::BrokerId> settled_leader(broker::PartitionId partition);
    /// The voters of that leader; none without one.
    [[nodiscard]] std::vector<broker::BrokerId> settled_voters(broker::PartitionId partition);

    /// Adds a line to the story.
    template <class... Arguments>
    void tell(fmt::format_string<Arguments...> text, Arguments&&... arguments) {
        outcome_.story.push_back(fmt::format(text, std::forward<Arguments>(arguments)...));
    }
    /// Adds the log of the target's last process to the story.
    void tell_log();

    /// Checks one promise of the manual. otherwise: what the target did instead.
    void expect(bool holds, std::string_view rule, std::string_view otherwise,
                std::source_location where = std::source_location::current());

    const DrillPlan& plan;
    broker::Random random;
    DrillCluster cluster;

private:
    [[nodiscard]] const DrillBroker& target() const {
        return plan.brokers[plan.target.value() - 1];
    }

    DrillOutcome& outcome_;
};

// The drills, one for each DrillAction.
void start_on_incomplete_copy(Operator& op);
void start_with_wrong_flags(Operator& op);
void migrate_directory(Operator& op);
void join_with_other_flags(Operator& op);
void join_on_foreign_directory(Operator& op);
void append_topic(Operator& op);
void repair_partition(Operator& op);
void misuse_repair_flag(Operator& op);
void restore_older_copies(Operator& op);
void start_on_full_disk(Operator& op);
void restart_after_stop(Operator& op);
void start_after_crash(Operator& op);
void give_order(Operator& op);
void compare_frames(Operator& op);

}  // namespace brokersim
