// Bundle: the folder of a finding, with everything that is needed to repeat its run.
//
//   repro.json     scenario (resolved), seed, plan as drawn, build, trace hash, verdict, signature
//   trace.hash     per event: 32 bits of the trace's state after it, kind, target, time
//   timeline.txt   state changes as text lanes; events.txt: every event around the failure
//   report.html    all of it for a browser
//   failure.txt    the last lanes, the verdict and the cause, as commands print them
//   explain.txt    what happened to the messages; history.jsonl: what the clients saw
//   scenario.json  the same scenario with its plan as a script: runs without drawing a fault
// Only repro.json is needed; the other files can be made from it. Strings in it may have any
// content: they are quoted when written and checked when read.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The content of repro.json, where seeds and hashes are strings, because a u64 does not fit a
/// double.
struct Repro {
    struct PlanElement {
        std::string json;    // the fault as an element of a script
        bool drawn = false;  // drawn at random, so the fault may find no target
    };
    struct FaultRow {
        std::string id;
        std::string kind;
        std::string target;
        std::string fate;
    };

    std::string scenario_name;
    std::string scenario_path;  // "" if it was not read from a file
    std::string scenario_json;  // the complete scenario, with everything that it inherits resolved
    std::string scenario_hash;
    std::uint64_t seed = 0;
    std::string source;  // hash of the sources
    std::string commit;
    bool dirty = false;
    std::string build;  // compiler and flags
    std::string mutant;
    std::string patch;  // the diff of `mutant`, if that is not in the catalogue
    std::vector<PlanElement> plan;
    std::uint64_t trace_hash = 0;
    std::uint64_t checkpoint_every = 0;
    std::vector<std::uint64_t> checkpoints;
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::string verdict;
    std::vector<std::string> violated;
    std::string signature;
    int signature_version = 0;
    std::uint64_t failed_at = 0;        // event of the first violation; 0: found only at the end
    std::vector<std::string> messages;  // ids of the affected messages
    std::string summary;                // one sentence about the failure
    std::vector<FaultRow> faults;
    /// A stalled run names its "needed" or "sufficient" faults (see NeededFaults), by their ids.
    std::string fewest_faults_are;
    std::vector<std::string> fewest_faults;
};

/// Reformats JSON without whitespace, so that two texts can be compared.
std::string canonical_json(std::string_view json);

std::string to_json(const Repro& repro);
/// Parses repro.json; comments are allowed. Fails on another version of the format, too. An error
/// text is meant to follow "FILE:", as in "3:5: a comma is missing".
std::expected<Repro, std::string> parse_repro(std::string_view json);

/// One row of trace.hash.
struct EventMark {
    std::uint32_t state = 0;
    std::uint8_t kind = 0;
    std::uint32_t target = 0;  // stored in 24 bits
    std::int64_t time_ns = 0;
};
/// trace.hash stores at most this many events, 16 bytes each.
inline constexpr std::size_t event_marks_max = 400'000;
std::string encode_marks(const std::vector<EventMark>& marks);
/// Decodes trace.hash; empty if `bytes` is not such a file.
std::vector<EventMark> decode_marks(std::string_view bytes);

}  // namespace brokersim::reports
