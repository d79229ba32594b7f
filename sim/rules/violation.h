// Violations: each rule fires once per run with its facts, and then only counts.
//
// If a rule can be broken in several ways, a word says which: "R9.vote" is the vote of R9. The word
// is not part of the rule's id; it tells bugs apart in signatures (reports/diagnosis/diagnosis.h).
// Each check is counted, with whatever result: a rule that was never checked has proved nothing. An
// examiner says how it came to a violation: sim/rules/mechanism.h.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "reports/terms/exhibit.h"
#include "sim/rules/rule.h"
#include "sim/rules/symptoms.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

struct Violation {
    std::string id;  // of the rule, such as R16
    std::string text;
    std::uint64_t event = 0;
    broker::Time time;
    std::uint32_t node = 0;  // 1-based; 0: of no node
    std::uint32_t incarnation = 0;
    std::uint64_t times = 1;
    std::string place;        // of a failed CHECK: "file.function"
    std::string detail;       // which way of breaking the rule: "vote"; empty: there is one
    const char* during = "";  // kind of the event in which it fired: "disk", "timer"
    // The entry of a log that it is about; index 0: none.
    std::uint32_t partition = 0;
    std::uint64_t index = 0;
    reports::Exhibit exhibit = {};
    std::source_location where = {};  // of the rule; of a failed CHECK, `text` has it
};

/// Why the cluster did not settle in time.
struct Stuck {
    std::string id;  // the id of the broken liveness rule, L1 to L4
    std::string text;
    std::uint64_t event = 0;  // the number of the event at which the settle phase gave up
    broker::Time at;
    std::optional<broker::PartitionId> partition = {};  // if the failure concerns only one
    reports::Exhibit exhibit = {};
    std::source_location where = std::source_location::current();  // of the rule
};

/// Collects violations in the order in which they fired.
class Violations {
public:
    /// The current event, for the next violations. during: a literal.
    void at(std::uint64_t event, broker::Time time, const char* during = "") {
        event_ = event;
        time_ = time;
        during_ = during;
    }
    /// A rule was checked, so many times.
    void checked(Rule rule, std::uint64_t times = 1) { checks_.add(rule, times); }
    [[nodiscard]] const RuleCounts& checks() const { return checks_; }
    /// The violation that is added next is about this entry.
    Violations& about(broker::PartitionId partition, broker::LogIndex index) {
        partition_ = partition;
        index_ = index;
        return *this;
    }
    /// examiner: finds the differences between the brokers and the model.
    void examine_with(std::function<Mechanisms()> examiner) { examiner_ = std::move(examiner); }
    [[nodiscard]] Mechanisms examine() const { return examiner_ ? examiner_() : Mechanisms{}; }

    /// The current event.
    [[nodiscard]] std::uint64_t event() const { return event_; }
    void incarnation(std::uint32_t node, std::uint32_t incarnation) {
        if (incarnations_.size() <= node) {
            incarnations_.resize(node + 1, 0);
        }
        incarnations_[node] = incarnation;
    }
    /// id: "R16", or with a detail "R9.vote". Text: std::string(); called only the first time, so
    /// that a rule that holds costs nothing. Cold, so that the compiler keeps it out of the rules.
    template <class Text>
    [[gnu::cold, gnu::noinline]] void add(
        std::string_view id, std::uint32_t node, Text text,
        std::source_location where = std::source_location::current()) {
        if (Violation* const first = note(id, {}, node)) {
            first->text = text();
            first->where = where;
        }
    }
    /// A CHECK of that place failed; the same place counts once.
    template <class Text>
    void add_check(const std::string& place, std::uint32_t node, Text text) {
        if (Violation* const first = note("CHECK", place, node)) {
            first->text = text();
        }
    }
    /// Gives each violation from list()[first] on the exhibit that make(violation) returns.
    template <class Make>
    void add_exhibits(std::size_t first, Make make) {
        for (std::size_t i = first; i < list_.size(); ++i) {
            list_[i].exhibit = make(list_[i]);
        }
    }
    [[nodiscard]] const std::vector<Symptom>& symptoms() const { return symptoms_; }
    [[nodiscard]] const std::vector<Violation>& list() const { return list_; }
    [[nodiscard]] bool empty() const { return list_.empty(); }
    /// The virtual time of the present event.
    [[nodiscard]] broker::Time now() const { return time_; }

private:
    /// Counts and examines a breach. Returns the violation if it is new, still without its text.
    Violation* note(std::string_view id, const std::string& place, std::uint32_t node);

    RuleCounts checks_;
    std::vector<Violation> list_;
    std::vector<Symptom> symptoms_;
    std::function<Mechanisms()> examiner_;
    std::vector<std::uint32_t> incarnations_;
    std::uint64_t event_ = 0;
    broker::Time time_;
    const char* during_ = "";
    broker::PartitionId partition_;
    broker::LogIndex index_;
};

/// Damage beyond the budget, which the scenario allowed.
struct BudgetExcess {
    broker::Time at;
    std::string text;  // which damage, on which broker, and the rule that it exceeded
};

}  // namespace brokersim
