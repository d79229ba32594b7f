// CauseFinder: chooses the few steps that a failure depended on, from all steps before it.
//
// The failing step depended on the event that it handled, and on the state that it met. So the
// chain has the steps that scheduled that event, those that moved the entry or message concerned,
// and the last writers of that state. Most writers are routine: a step counts the more, the rarer
// the lines that it reported and the changes that it made were in this run. A failure may also
// depend on a step that never came. So the chain has the steps that set a value which the code
// usually clears soon, but did not clear this time. Nothing here knows a bug.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "sim/inspect/inspector.h"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace brokersim {

class CauseFinder {
public:
    /// The timeline and the diagnosis of the failed run.
    CauseFinder(const reports::Timeline& timeline, const reports::Diagnosis& diagnosis,
                std::uint64_t failing_event);

    /// Takes the steps in their order, with their lines and changes.
    void add(Step&& step);
    /// Requires that the Inspector of the steps still exists.
    [[nodiscard]] std::vector<reports::CausalStep> chain() const;

private:
    /// One thing that a step has reported or changed.
    struct Mark {
        std::uint64_t kind;  // the same for the same line, or the same kind of change
        const Step::Line* line;
        const StateTree::Change* change;
    };
    struct Marked {
        Step step;
        std::vector<Mark> marks = {};
        bool is_on_subject = false;  // it has touched the partition or the groups concerned
    };
    using Shared = std::shared_ptr<const Marked>;
    /// A value that is not zero, and the step that wrote it.
    struct Held {
        Shared writer;
        const StateTree::Change* change = nullptr;
    };
    /// What became of the values of one Field::kind.
    struct Holds {
        std::uint64_t cleared = 0;
        std::int64_t longest_ns = 0;  // until one was cleared or replaced
    };
    enum class Place : std::uint8_t { subject, neutral, elsewhere };

    [[nodiscard]] Place place_of(const Step::Line& line) const;
    [[nodiscard]] Place place_of(const StateTree::Field& field) const;
    /// The failing step, and those that led to its event.
    [[nodiscard]] std::vector<Shared> triggers() const;
    void track_hold(const Shared& writer, const StateTree::Change& change);
    /// The values that have stayed far longer than any other of their kind, the worst first.
    [[nodiscard]] std::vector<Held> overdue() const;
    [[nodiscard]] double rarity(const Mark& mark) const;
    [[nodiscard]] reports::CausalStep cause_of(const Marked& marked,
                                               const std::vector<Held>& overdue) const;

    std::uint64_t failing_event_;
    std::int64_t origin_ns_;
    std::uint32_t node_;
    bool is_about_groups_;
    std::set<std::string, std::less<>> subjects_;  // labels of partitions; empty: all
    std::set<std::string, std::less<>> others_;    // those of the other partitions
    std::set<std::uint64_t> stations_;             // events that moved the entry or message
    std::set<std::uint64_t> faults_;               // events in which a fault began that may matter
    std::uint64_t warm_up_ends_ = 0;

    std::map<std::uint64_t, std::uint64_t> counts_;  // by Mark::kind: the steps that have it
    std::map<std::pair<std::uint64_t, std::uint64_t>, Shared> latest_;  // by kind and Step::nodes
    std::vector<Shared> kept_;                                          // the steps of stations_
    std::deque<Shared> recent_;
    std::vector<Held> held_;  // by Field::id
    std::map<std::uint64_t, Holds> holds_;
};

}  // namespace brokersim
