// The tables of keys, one for each object of the format, and the functions that they share.
#pragma once

#include "files/suggest.h"
#include "scenarios/src/format/key_binding.h"
#include "scenarios/src/format/targets.h"

namespace brokersim::key_tables {

using enum ValueType;

// Ranges are in nanoseconds, bytes, parts per billion, and messages per 1000 s.
inline constexpr std::int64_t ms = 1'000'000;
inline constexpr std::int64_t second = 1'000 * ms;
inline constexpr std::int64_t minute = 60 * second;
inline constexpr std::int64_t hour = 60 * minute;
inline constexpr std::int64_t year = 365 * 24 * hour;

// file_keys.cpp
extern const Table<Scenario> file_keys;
extern const Table<TuningSpec> tuning_keys;
extern const Table<Distribution> distribution_keys, exponential_keys;
// cluster_keys.cpp
extern const Table<ClusterSpec> cluster_keys, network_keys, disk_keys, clock_keys, start_keys;
extern const Table<TopicSpec> topic_keys;
// workload_keys.cpp
extern const Table<WorkloadSpec> workload_keys;
extern const Table<StepSpec> step_keys;
// fault_keys.cpp
extern const Table<FaultSpec> fault_keys;
extern const Table<FaultLimits> limit_keys;
// script_keys.cpp
extern const Table<Element> script_keys;
// random_keys.cpp
extern const Table<RandomFault> random_keys;
// trigger_keys.cpp
extern const Table<Trigger> when_keys, arm_keys;
// run_keys.cpp
extern const Table<RunSpec> run_keys, seed_keys;
extern const Table<ExpectSpec> expect_keys, share_keys;
extern const Table<Regression> regression_keys;
// expectation_keys.cpp
extern const Table<Expectation> expectation_keys;
void read_expectations(Reading& in, ExpectSpec& expect);

enum class Arming : bool { refused, allowed };

/// Reads a trigger while "at" is the current key: exactly one of "at", "when" and, if allowed,
/// "arm". With "arm", "at" is the earliest time. Returns nullopt if it reported an error.
std::optional<Trigger> read_trigger(Reading& in, Arming arming);

/// Reports a string that is neither a probe, nor an event of the simulation, nor a condition.
void check_event(Reading& in, const JsonValue& event, const std::string& pointer);

/// Reports the keys of a fault that its kind does not support (SCN224).
void refuse_unsupported_keys(Reading& in);

/// Reports SCN224 if the kind of the fault cannot affect `aim`.
void check_target(Reading& in, const Target& aim, const Span& span, const std::string& pointer);
std::vector<std::string> quoted_targets(const std::vector<Target>& targets);

inline constexpr const char* shapes_help =
    "shapes are one, leader, leader_with_clients, minority, minority_third, majority, halves, "
    "bridge, majorities_ring, zone";

/// Reads "topology" if it has groups of targets. Returns false if it may be a shape instead.
bool read_listed_groups(Reading& in, Element& element);
/// Returns "" without groups.
std::string write_listed_groups(const Element& element);

/// Reads and writes the key "only": the kinds of messages that a fault affects.
void read_only(Reading& in, Element& element);
std::string write_only(const Writing& out, const Element& element);

/// Reads "args" of a fault into the element. Reports arguments that the kind lacks (SCN224).
void read_arguments(Reading& in, Element& element);
/// Reports a missing argument without which this kind of fault would have no effect (SCN013).
void need_argument(Reading& in);
/// Returns the object of "args", or "" if no argument is to be written.
std::string write_arguments(const Writing& out, const Element& element);

/// The error for a word that names no planted bug.
std::optional<ValueError> unknown_bug(const std::string& bug);

std::vector<Candidate> candidates_of(std::span<const std::string_view> words);
/// An error about an unknown word, which suggests the nearest candidate if one is close.
ValueError unknown_word(std::string code, std::string message, std::string_view unknown,
                        const std::vector<Candidate>& candidates, std::string other_help = "");

}  // namespace brokersim::key_tables
