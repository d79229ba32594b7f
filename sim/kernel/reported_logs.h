// ReportedLogs: the copies of one log as the nodes report them, and the general rules of a
// replicated log.
//
// It believes each fact about the node that reports it, and checks it against the other nodes, and
// against what this node reported before a crash. Nodes count from 1.
#pragma once

#include "reports/diagnosis/timeline.h"
#include "sim/rules/report.h"
#include "sim/systems/system.h"
#include "sim/trace.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The log of one process.
struct ReportedLog {
    struct Entry {
        std::uint64_t term = 0;
        std::vector<reports::TracedMessage> messages;  // only in a run with an observer
    };

    std::uint32_t incarnation = 0;
    bool is_recovered = false;
    std::uint64_t start = 0;  // the last index of its snapshot
    std::uint64_t start_term = 0;
    std::deque<Entry> entries;  // those after `start`
    std::uint64_t stored = 0;
    std::uint64_t committed = 0;
    std::uint64_t ever_committed = 0;  // each start commits these entries again, which is no news
    std::uint64_t applied = 0;
    std::uint64_t term = 0;
    bool leads = false;
    sys::Members members;

    [[nodiscard]] std::uint64_t last() const { return start + entries.size(); }
    /// Requires start < index <= last().
    [[nodiscard]] const Entry& at(std::uint64_t index) const { return entries[index - start - 1]; }
    /// Requires start <= index <= last().
    [[nodiscard]] std::uint64_t term_at(std::uint64_t index) const {
        return index == start ? start_term : at(index).term;
    }
    /// Whether the log or its snapshot has this entry.
    [[nodiscard]] bool covers(std::uint64_t index, std::uint64_t of_term) const {
        return index < start || (index <= last() && term_at(index) == of_term);
    }
};

class ReportedLogs {
public:
    struct Of {
        sys::LogId log = 0;
        std::string label;  // for texts; empty if the system has only this log
        /// Receives the events for which faults may wait, such as "leader_elected".
        std::function<void(std::string_view event, std::uint32_t node)> announce;
        std::function<std::vector<reports::TracedMessage>(std::string_view data)> messages_in;
    };
    ReportedLogs(std::uint32_t nodes, Of of, Violations& violations, Trace& trace);

    void on_start(std::uint32_t node, std::uint32_t incarnation);
    /// The start has returned, so the node has reported all that it recovered.
    void on_recovered(std::uint32_t node);
    void on_down(std::uint32_t node, reports::Change how);

    // As in sys::Facts.
    void leads(std::uint32_t node, std::uint64_t term);
    void follows(std::uint32_t node, std::uint64_t term);
    void appended(std::uint32_t node, std::uint64_t index, std::uint64_t term,
                  std::string_view data);
    void truncated(std::uint32_t node, std::uint64_t index);
    void snapshot(std::uint32_t node, std::uint64_t index, std::uint64_t term);
    void stored(std::uint32_t node, std::uint64_t index);
    void committed(std::uint32_t node, std::uint64_t index);
    void applied(std::uint32_t node, std::uint64_t index);
    void members(std::uint32_t node, sys::Members members);

    /// That of its last process, if the node is down.
    [[nodiscard]] const ReportedLog& log(std::uint32_t node) const { return logs_[node - 1]; }
    /// The node that leads with the highest term.
    [[nodiscard]] std::optional<std::uint32_t> leader() const;
    [[nodiscard]] std::optional<std::uint32_t> former_leader() const { return former_leader_; }
    /// Those of the leader, or else of the node that has committed most.
    [[nodiscard]] const sys::Members& members() const;
    [[nodiscard]] std::uint64_t committed() const {
        return committed_.empty() ? 0 : committed_.rbegin()->first;
    }
    /// Whether any process of the node has reported a commit.
    [[nodiscard]] bool reports_commits(std::uint32_t node) const {
        return (committers_ >> node & 1U) != 0;
    }

private:
    /// The one entry that an index and a term name. Nodes are bits.
    struct Identity {
        std::uint64_t content = 0;
        std::uint64_t previous_term = 0;
        std::uint32_t held_by = 0;
        std::uint32_t stored_by = 0;
    };
    struct Commit {
        std::uint64_t term = 0;     // of the entry
        std::uint64_t in_term = 0;  // of the node that reported it first
    };

    /// As brokersim::require(), for the entry `index` of this log; 0: no entry.
    template <class... Arguments>
    bool require(RuleId id, bool holds, std::uint32_t node, std::uint64_t index,
                 fmt::format_string<const Arguments&...> predicate, const Arguments&... arguments);
    /// "n1/2", and the label of the log.
    [[nodiscard]] std::string name_of(std::uint32_t node) const;
    void check_identity(std::uint32_t node, std::uint64_t index, std::uint64_t term,
                        std::string_view data);
    void check_quorum(std::uint32_t node, std::uint64_t index);
    void note(std::uint32_t node, std::string_view fact, std::uint64_t number);
    void moment(std::uint32_t node, reports::Change change) const;
    /// Tells the observer that the messages in the entries after `after`, up to `last`, have passed
    /// a station.
    void rungs(std::uint32_t node, const ReportedLog& log, reports::Change step,
               std::uint64_t after, std::uint64_t last) const;

    Of of_;
    Violations& violations_;
    Trace& trace_;
    std::vector<ReportedLog> logs_;
    std::vector<ReportedLog> before_crash_;  // of the last process of each node that recovered
    std::map<std::pair<std::uint64_t, std::uint64_t>, Identity> identities_;  // by index and term
    std::map<std::uint64_t, Commit> committed_;                               // by index
    std::map<std::uint64_t, std::uint32_t> leaders_;                          // by term
    std::optional<std::uint32_t> last_leader_;
    std::optional<std::uint32_t> former_leader_;
    std::uint32_t committers_ = 0;
    bool reports_stores_ = false;
};

}  // namespace brokersim
