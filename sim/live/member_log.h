// MemberLog: turns the reports of one instance of a member into ops of the history, and keeps the
// state that they imply.
#pragma once

#include "sim/clients/setting.h"
#include "sim/live/member_link.h"
#include "sim/live/observations.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class MemberLog {
public:
    /// The names in the history.
    struct Names {
        std::string process;
        std::string group;             // empty: it is a producer
        std::string transactional_id;  // the same for all instances
    };
    MemberLog(const Setting& setting, Observations& observations, const EarlierRounds& earlier,
              const Names& names, const MemberConfig& config);

    void take(const MemberReport& report);
    /// Records the end of the process, after its last report.
    void on_exit();

    [[nodiscard]] bool is_in(MemberPhase phase) const;
    /// Whether a member has had an assignment, or a producer its transactional id.
    [[nodiscard]] bool has_started() const { return has_started_; }
    [[nodiscard]] std::uint64_t transactions_ended() const { return transactions_ended_; }
    /// The offset below which the application has finished a partition; none unless the instance
    /// owns the partition and has a position in it.
    [[nodiscard]] std::optional<std::int64_t> finished_below(std::uint32_t partition) const;

private:
    struct Position {
        std::int64_t recorded = reports::absent;  // behind the last poll in the history
        std::optional<std::int64_t> finished;
    };

    void on_call(const MemberReport& report);
    void on_assignment(const MemberReport& report);
    void begin_at(const std::vector<MemberEntry>& positions);
    void on_polled(const MemberEntry& record);
    void on_handled(const MemberEntry& entry);
    void end_commit(reports::OpType type, std::int64_t generation = -1);
    /// entries: the keys or offsets of the op, as its kind has them.
    void record(reports::GroupOp op, const std::vector<MemberEntry>& entries = {});
    [[nodiscard]] reports::Record record_of(const MemberEntry& entry) const;

    Setting setting_;
    Observations& observations_;
    const EarlierRounds& earlier_;
    reports::ProcessId process_;
    reports::TextId group_;  // none for a producer
    reports::TextId transactional_id_;
    CommitMode commit_;
    OffsetReset reset_;
    std::map<std::uint32_t, Position> owned_;  // by partition
    std::vector<MemberEntry> committing_;      // the offsets of the commit in flight
    std::uint64_t unhandled_ = 0;
    bool is_joining_ = false;
    std::optional<Observations::Place> join_answered_;  // for the end of the open join
    bool has_started_ = false;
    MemberPhase transaction_ = MemberPhase::any;  // handling: it is open; any: there is none
    std::vector<MemberEntry> offsets_sent_;       // with it
    std::uint64_t transactions_ended_ = 0;
    bool has_closed_ = false;
};

}  // namespace brokersim
