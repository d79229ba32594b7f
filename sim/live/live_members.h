// LiveMembers: starts, strikes and listens to the processes that are the members of a live run.
#pragma once

#include "faults/engine/reach.h"
#include "sim/live/live_groups.h"
#include "sim/live/member_log.h"
#include "sim/process/subprocess.h"

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class LiveMembers final : public MemberControl {
public:
    /// brokers: HOST:PORT, separated by commas.
    LiveMembers(const Setting& setting, std::string brokers, LiveGroups& groups,
                const EarlierRounds& earlier, Observations& observations);

    /// Starts the members without a join_after.
    void start_early();
    /// Schedules the other members, at the start of the run phase.
    void begin();
    /// Starts every member that is not running, and ends all handling time.
    void heal();
    /// Lets all instances leave.
    void dismiss();
    /// Records the reports of all instances, and starts the members that are due.
    void work();
    /// Kills all instances, and records their last reports.
    void end();

    /// Whether every instance has had an assignment.
    [[nodiscard]] bool have_joined() const;
    [[nodiscard]] bool has_pending_starts() const;
    [[nodiscard]] bool has_processes() const;
    /// Says which group has not finished which partition; empty if all have reached `logs`' ends.
    [[nodiscard]] std::string why_behind(const FinalLogs& logs) const;

    // MemberControl
    [[nodiscard]] bool is_in(std::uint32_t member, MemberPhase phase) const override;
    void crash(std::uint32_t member) override;
    void leave(std::uint32_t member) override;
    void start(std::uint32_t member) override;
    void stall(std::uint32_t member, StallPart part) override;
    void resume(std::uint32_t member) override;
    void resubscribe(std::uint32_t member, std::optional<std::uint64_t> seed) override;
    void administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                    std::uint64_t seed) override;
    [[nodiscard]] std::optional<std::uint32_t> coordinator_of(
        std::uint32_t group, const ClusterView& cluster) const override;

private:
    struct Process {
        SocketPair orders;
        std::optional<Subprocess> child;
    };
    struct Instance {
        std::uint32_t member;
        std::string name;  // billing/2.1: group, member and instance
        MemberLog log;
        MemberOrders orders{};
        std::unique_ptr<Process> process{};  // nullptr once its exit is recorded
        bool is_stopped = false;             // by SIGSTOP

        void send_orders() const;
    };
    struct Member {
        Instance* running = nullptr;  // the newest instance, unless it has crashed or leaves
        std::uint32_t instances = 0;
        std::int64_t dropped_topic = -1;
        std::optional<Time> starts_at;
    };

    void take(const MemberReport& report);
    void on_exit(Instance& instance);
    void note(const Instance& instance, std::string_view text) const;

    Setting setting_;
    std::string brokers_;
    LiveGroups& groups_;
    const EarlierRounds& earlier_;
    Observations& observations_;
    SocketPair reports_;  // one for all instances, so that causes precede their effects
    std::deque<Instance> instances_;
    std::vector<Member> members_;
    std::vector<std::string> troubles_;     // by group: the last error that a member has reported
    std::vector<std::int64_t> read_below_;  // by partition: the end of all that members polled
    bool hurries_ = false;
};

}  // namespace brokersim
