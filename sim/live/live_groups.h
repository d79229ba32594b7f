// LiveGroups: the consumer groups of a live run as the cluster sees them: their names there, their
// coordinators, and the administrator's requests about them.
//
// Each request has a client of its own, and waits in the background.
#pragma once

#include "sim/live/background.h"
#include "sim/live/kafka.h"
#include "sim/live/live_run.h"
#include "sim/live/observations.h"

#include <cstdint>
#include <deque>
#include <list>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

enum class AdminOutcome : std::uint8_t {
    unanswered,  // the request may have taken effect
    unknown,     // the answer is an error that leaves that open, too
    refused,
    absent,  // there is no such group
    done,
};

/// Groups are indexes into RunConfig::groups.
class LiveGroups {
public:
    LiveGroups(const Setting& setting, const LiveStage& stage, Observations& observations);

    /// On an existing cluster the name has the id of the run, so that no other group is touched.
    [[nodiscard]] const std::string& name_of(std::uint32_t group) const { return names_[group]; }
    /// The last host that the cluster has named as the coordinator.
    [[nodiscard]] std::optional<std::uint32_t> coordinator_of(std::uint32_t group) const {
        return coordinators_[group];
    }
    /// The name of a group that has never had a coordinator; empty if all have.
    [[nodiscard]] std::string uncoordinated() const;

    void watch_coordinators();
    /// Takes the latest coordinators, and records the requests that have ended. Ends the command if
    /// the cluster refuses a group.
    void look();

    /// action: list, describe, delete_group or set_offsets. offsets: for set_offsets, by partition
    /// id. The fault `element` counts as effective once the coordinator answers.
    void administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                    std::vector<std::int64_t> offsets);
    [[nodiscard]] bool is_busy() const { return !calls_.empty(); }
    /// Records the offsets of the groups that have not told them yet, and returns whether all have.
    bool read_final_offsets();
    /// Deletes the groups, and returns the names of those that stay. Blocks.
    [[nodiscard]] std::vector<std::string> delete_all() const;

private:
    /// A consumer that joins nothing, and keeps looking for the coordinator of its group.
    struct Watch final : KafkaReports {
        void coordinated(std::string_view named) override { address = named; }

        std::string address;  // HOST:PORT; empty: none
        KafkaClient client;
    };
    struct Call {
        std::uint32_t element;
        std::uint32_t group;
        GroupAction action;
        std::vector<std::int64_t> offsets;
        std::future<AdminOutcome> outcome{};
    };

    [[nodiscard]] std::int32_t coordinator_id(std::uint32_t group) const;
    /// Returns whether the call has ended.
    bool look_at(Call& call);
    /// Records a request that may change offsets.
    void record(const Call& call, reports::OpType type);
    void record(const std::string& process, std::uint32_t group, reports::GroupOp op,
                const std::vector<std::int64_t>& offsets);

    Setting setting_;
    const LiveStage& stage_;
    Observations& observations_;
    std::vector<std::string> names_;
    std::vector<std::optional<std::uint32_t>> coordinators_;
    std::deque<Watch> watches_;
    std::list<Call> calls_;
    std::uint32_t groups_read_ = 0;
    std::future<std::optional<std::vector<std::int64_t>>> fetching_;
};

}  // namespace brokersim
