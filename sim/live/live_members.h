// LiveMembers: starts, strikes and listens to the processes that are the members and the
// transactional producers of a live run.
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
    LiveMembers(const Setting& setting, const KafkaAccess& access, LiveGroups& groups,
                const EarlierRounds& earlier, Observations& observations);
    LiveMembers(const LiveMembers&) = delete;
    LiveMembers& operator=(const LiveMembers&) = delete;
    ~LiveMembers() override;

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

    /// Adds a message to the next transaction of a producer (from 0).
    void send(std::uint32_t producer, std::uint32_t partition);
    /// The number (from 1) of the first producer with messages that no transaction has ended; 0:
    /// none.
    [[nodiscard]] std::uint32_t first_busy_producer() const;
    /// Drops those messages, and kills the instances that have some.
    void give_up();
    /// " (last error: ..)" of any instance; empty if there was none.
    [[nodiscard]] std::string last_trouble() const;

    /// Whether every instance has had an assignment, or its transactional id.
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
    void delay_end(std::uint32_t member, std::uint32_t element) override;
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
        std::string name;  // billing/2.1: group, member and instance; p1.2: producer and instance
        MemberLog log;
        MemberOrders orders{};
        std::unique_ptr<Process> process{};  // nullptr once its exit is recorded
        bool is_stopped = false;             // by SIGSTOP
        std::uint32_t delayed_by = 0;        // the fault that holds back its EndTxn
        std::string trouble{};               // the last error that it has reported

        void send_orders() const;
        [[nodiscard]] bool is_busy() const {
            return process != nullptr && orders.transactions > log.transactions_ended();
        }
    };
    struct Member {
        Instance* running = nullptr;  // the newest instance, unless it has crashed or leaves
        std::uint32_t instances = 0;
        std::int64_t dropped_topic = -1;
        std::optional<Time> starts_at;
        // Of a producer.
        std::deque<MemberEntry> backlog{};
        Time backlog_since{};
        std::uint32_t sequence = 0;
    };

    /// The configuration of a member of a group; nullptr for a producer.
    [[nodiscard]] const MemberConfig* config_of(std::uint32_t member) const;
    [[nodiscard]] MemberSettings settings_of(std::uint32_t member, const std::string& name) const;
    /// Tells an idle instance of a producer to play the next transaction, if one is due.
    void maybe_order(Instance& instance);
    void tell_faults(const Instance& instance, const MemberReport& report) const;
    /// Returns whether none is left.
    bool take_reports();
    void take(const MemberReport& report);
    void on_exit(Instance& instance);
    void note(const Instance& instance, std::string_view text) const;

    Setting setting_;
    const KafkaAccess& access_;
    LiveGroups& groups_;
    const EarlierRounds& earlier_;
    Observations& observations_;
    SocketPair reports_;  // one for all instances, so that causes precede their effects
    std::deque<Instance> instances_;
    std::vector<Member> members_;
    const Instance* troubled_ = nullptr;    // the last one that has reported an error
    std::vector<std::int64_t> read_below_;  // by partition: the end of all that members polled
    bool hurries_ = false;
};

}  // namespace brokersim
