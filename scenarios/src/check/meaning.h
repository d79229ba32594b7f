// The context of the semantic checks, and one function for each part of a scenario.
#pragma once

#include "faults/fault_type.h"
#include "scenarios/src/format/findings.h"
#include "scenarios/src/format/scenario.h"

#include <functional>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The state of the semantic checks: the scenario, its JSON tree, and the diagnostics so far.
struct Meaning {
    Findings& findings;
    const JsonValue& root;
    const Scenario& scenario;

    /// The position of the value at `pointer`, or of the nearest object that contains it.
    [[nodiscard]] Span span(std::string_view pointer) const;
    /// Whether the file, or a file it extends, contains `key`.
    [[nodiscard]] bool written(std::string_view parent, std::string_view key) const;
    /// Whether no error was reported at these pointers.
    [[nodiscard]] bool good(std::initializer_list<std::string_view> pointers) const;
    /// Reports an error at `pointer`. If that value is inherited, reports it in the extending file,
    /// where the author can correct it. against: the pointer of the value that it contradicts.
    void error(const std::string& pointer, std::string code, std::string message,
               std::string help = "", std::string_view against = "") const;
    /// Lets --fix replace `wrong` in the text at `pointer`, for the last error.
    void correct(std::string_view pointer, const std::string& wrong,
                 const std::string& right) const;
    [[nodiscard]] std::int64_t fewest_brokers() const;
    [[nodiscard]] std::int64_t most_brokers() const;
};

/// One entry of faults.script or faults.random, as the checks see it.
struct WrittenFault {
    Meaning& m;
    const ScriptElement& element;
    const RandomFault* random;        // nullptr: it is scripted
    std::span<const Target> targets;  // a random fault may list several, or none
    std::string at;                   // its JSON pointer; the paths below are relative to it

    template <class Value>
    [[nodiscard]] Value operator[](const Argument<Value>& argument) const {
        return element[argument];
    }
    [[nodiscard]] bool written(std::string_view path, std::string_view key) const {
        return m.written(at + std::string{path}, key);
    }
    /// Whether it ends before the heal phase.
    [[nodiscard]] bool ends() const;
    /// Warns that a run does not follow a key as written (SCN109).
    void warn(std::string_view path, std::string message, std::string help) const;
    /// Reports that it can never happen (SCN232), unless it may miss.
    void never(std::string_view why) const;
};
std::vector<WrittenFault> written_faults(Meaning& m);

/// Whether a run may have a fault of a kind for which `fits` is true. A swarm may have any kind.
bool may_happen(const Scenario& scenario, const std::function<bool(FaultKind)>& fits);
/// Whether any seed can draw these faults.
bool is_on(const RandomFault& fault);

bool contains(const std::vector<std::string>& list, std::string_view word);

// Refuses what the system of the scenario cannot support.
void check_system(Meaning& m);
/// Refuses a probe, event or measurement that the system lacks.
void check_own_name(Meaning& m, std::string_view name, const std::string& at);
// Warnings about keys without effect.
void check_effects(Meaning& m);
// Checks of the cluster, the workload and the broker settings.
void check_topics(Meaning& m);
void check_workload(Meaning& m);
void check_tuning(Meaning& m);
// Checks of consumer groups.
void check_consumer_groups(Meaning& m);
/// Each reports a reference to a group, a member or the offsets topic that some run lacks.
void check_group_target(Meaning& m, const Target& target, const std::string& at);
void check_group_name(Meaning& m, std::string_view what, const std::string& group,
                      const std::string& at);
void check_group_event(Meaning& m, std::string_view event, const std::string& at);
void check_offsets_partition(Meaning& m, std::string_view partition, const std::string& at);
// Checks of the faults.
void check_ids(Meaning& m);
void check_faults(Meaning& m);
void check_fault_id(Meaning& m, const std::string& id, const std::string& at);
/// Checks when a fault or step starts. drawn: the trigger's fields that are distributions.
void check_trigger(Meaning& m, const Trigger& trigger, const std::vector<DrawnField>& drawn,
                   const std::string& at);
/// Reports a broker or client number that the smallest drawn cluster or workload lacks.
void check_target_exists(Meaning& m, const Target& target, const std::string& at);
/// The smallest number of brokers that the target can match; 0 if unknown.
std::int64_t fewest_matched(Meaning& m, const Target& target);
// Checks the properties and probes that the scenario expects.
void check_expect(Meaning& m);
// Checks of conditions.
void check_expectations(Meaning& m);
/// Does nothing if the event is no condition.
void check_awaited_condition(Meaning& m, std::string_view event, const std::string& at);
// Checks of zones and lists of replicas.
void check_zones(Meaning& m);
void check_zone_target(Meaning& m, const Target& target, const std::string& at);
// Checks the ids in `covers`, and the pinned regressions.
void check_references(Meaning& m);
// Reports properties that cannot fail, and faults that cannot happen.
void check_proof(Meaning& m);

}  // namespace brokersim
