// The table of diagnostic codes (SCN001 and so on), with their explanations and examples.
#include "scenarios/src/syntax/codes.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::array table = {
    CodeRow{"SCN001", "not JSON",
            "The text ends too early, or has a trailing comma or an unquoted word.",
            R"("tags": ["pr",])", R"("tags": ["pr"])"},
    CodeRow{"SCN002", "duplicate key in an object",
            "Most JSON tools silently keep the last value, so people and tools could read the file "
            "differently.",
            R"({"at": "1s", "at": "2s"})", R"({"at": "2s"})"},
    CodeRow{"SCN003", "format missing or unknown",
            "The version of the format; this tool reads version 1.", R"("format": 2)",
            R"("format": 1)"},
    CodeRow{"SCN004", "beyond a limit of the reader",
            "More than 1 MiB, nested deeper than 32, bad UTF-8, or a number beyond 64 bits.", "",
            ""},
    CodeRow{"SCN010", "unknown key",
            "An unknown key has no effect, so it is an error and not silently ignored.",
            R"("workload": {"message": 5})", R"("workload": {"messages": 5})"},
    CodeRow{"SCN011", "unknown word",
            "The key accepts only a few words, and this is not one of them.", R"("acks": "two")",
            R"("acks": "all")"},
    CodeRow{"SCN012", "wrong type", "", R"("brokers": "3")", R"("brokers": 3)"},
    CodeRow{"SCN013", "a required key or argument is missing", "", R"({"id": "a", "at": "1s"})",
            R"({"id": "a", "at": "1s", "do": "pause", "target": "n1"})"},
    CodeRow{"SCN014", "out of range", "`brokersim scenario doc KEY` shows the range.",
            R"("brokers": 12)", R"("brokers": 5)"},
    CodeRow{"SCN015", "several, or none, of a set of keys of which exactly one is needed",
            "at, when, arm; every, probability; holds, violates, voids; count, list.",
            R"({"at": "1s", "when": {"event": "node_up"}})", R"({"when": {"event": "node_up"}})"},
    CodeRow{"SCN016", "an empty list", "Leave the key out instead.", R"("tags": [])", ""},
    CodeRow{"SCN017", "a duration without a unit, or not a whole number of nanoseconds",
            "Units are ns, us, ms, s, m and h.", R"("virtual_time": 120)",
            R"("virtual_time": "2m")"},
    CodeRow{"SCN018", "a probability above 1, or with more than 9 decimals", "",
            R"("probability": 5)", R"("probability": 0.05)"},
    CodeRow{"SCN019", "a size without a unit, or with an ambiguous one",
            "Some tools read KB as 1000 bytes and others as 1024. Units are B, KiB, MiB and GiB.",
            R"("payload": "4KB")", R"("payload": "4KiB")"},
    CodeRow{"SCN020", "a distribution with no kind or several, or with wrong weights",
            "Kinds are uniform, log_uniform, exponential and choice. Words and booleans can only "
            "be drawn with choice.",
            R"({"choice": [1, 3], "weights": [1]})", R"({"choice": [1, 3], "weights": [1, 9]})"},
    CodeRow{"SCN021", "a seed that is not a string",
            "Many JSON tools keep only 53 bits of a number, and a seed has 64.", R"("list": [42])",
            R"("list": ["42"])"},
    CodeRow{"SCN101", "a comment in a .json file",
            "brokersim reads the file, but other JSON tools reject it.", R"(// slow disks)",
            R"("comment": "slow disks")"},
    CodeRow{"SCN102", "a fault that never took effect",
            "`preview` and runs count how often each fault happened and had an effect.", "", ""},
    CodeRow{"SCN103", "nothing was acknowledged",
            "Without an acknowledged message, a run cannot show that none is lost.", "", ""},
    CodeRow{"SCN104", "a probe of reaches or sometimes that no run reached", "", "", ""},
    CodeRow{"SCN105", "more than 1 % of the seeds were cut off by max_events or wall_limit", "", "",
            ""},
    CodeRow{"SCN106", "every seed has the same trace hash",
            "Nothing in the scenario is random, so more seeds add nothing.", "", ""},
    CodeRow{"SCN107", "a key that repeats its inherited value", "Remove the key.", "", ""},
    CodeRow{
        "SCN108", "an expectation that no fault could have violated",
        "In no seed did a fault have an effect that could violate the property. `scenario check` "
        "gives this warning for the id of a rule that the faults or the workload cannot violate.",
        "", ""},
    CodeRow{"SCN110", "a virtual_time that max_events cannot last for",
            "Quiet brokers exchange heartbeats, and each is an event.", "", ""},
    CodeRow{"SCN109", "a key without effect",
            "Format 1 accepts the key, but a run ignores it or does not play it as written. For "
            "instance, no run reads cluster.image.",
            "", ""},
    CodeRow{"SCN111", "a disk or network that is too slow for the election timeout",
            "A voter syncs its vote before it replies; by then the candidate has timed out.", "",
            ""},
    CodeRow{"SCN112", "a step of the workload that began in no seed",
            "Only events of the run phase trigger a step; the first election precedes it.", "", ""},
    CodeRow{"SCN113", "void runs that the scenario does not expect",
            "A void run proves nothing. `preview` gives the reason of one.", "", ""},
    CodeRow{"SCN114", "a knob that no longer exists",
            "The scenario runs without it, and `scenario check --fix` removes the key.",
            R"("tuning": {"wal.recycle": true})", R"("tuning": {})"},
    CodeRow{"SCN201", "replication_factor above the smallest number of brokers",
            "Checked over every value that can be drawn.",
            R"("cluster": {"brokers": 1, "topics": [{"name": "t", "replication_factor": 3}]})",
            R"("cluster": {"brokers": 3, "topics": [{"name": "t", "replication_factor": 3}]})"},
    CodeRow{"SCN202", "min_insync_replicas above replication_factor", "", "", ""},
    CodeRow{"SCN203", "unknown topic or partition", "A partition is TOPIC/NUMBER, the first is 0.",
            R"x("target": "leader(order/0)")x", R"x("target": "leader(orders/0)")x"},
    CodeRow{"SCN204", "a broker or client that does not exist in the smallest cluster", "",
            R"("target": "n9")", R"("target": "n3")"},
    CodeRow{"SCN205", "a fault or step after the end of the run phase",
            "Times count from the start of the run phase, which lasts run.virtual_time.", "", ""},
    CodeRow{"SCN206", "a lower bound above the upper bound", "", R"({"uniform": ["5ms", "1ms"]})",
            R"({"uniform": ["1ms", "5ms"]})"},
    CodeRow{"SCN207", "max below mean", "", R"({"exponential": {"mean": "2s", "max": "1s"}})",
            R"({"exponential": {"mean": "1s", "max": "2s"}})"},
    CodeRow{"SCN208", "a value without effect",
            "idempotent is only effective with acks=all. first_sequence is only effective if "
            "strict_unknown_producer is false: otherwise the broker accepts an unknown producer "
            "only from sequence number 0. The keys of members need workload.group.",
            "", ""},
    CodeRow{"SCN209", "no_lost_acks, but no message is acknowledged",
            "With acks=0 the broker acknowledges no message.", "", ""},
    CodeRow{
        "SCN210", "no_duplicates, but duplicates are legal",
        "When a producer that is not idempotent retries, the message may be stored twice (T03).",
        "", ""},
    CodeRow{"SCN211", "plant and expect do not match",
            "A scenario with a planted bug must expect to find it: write violates (or voids). Only "
            "such a scenario, or one with the tag demonstration, may expect a failure. Plant one "
            "bug at a time, by id or name.",
            R"("plant": ["M59a"], "expect": {"holds": ["safety"]})",
            R"("plant": ["M59a"], "expect": {"violates": "no_lost_acks"})"},
    CodeRow{"SCN212", "a property that this workload cannot test", "", "", ""},
    CodeRow{"SCN213", "a file that cannot be read or extended",
            "The file is missing or outside the repository, it extends itself, or the chain is "
            "longer than 8 files.",
            "", ""},
    CodeRow{"SCN214", "null for a key that is not inherited", "null deletes an inherited key.", "",
            ""},
    CodeRow{"SCN215", "a name that differs from the file name",
            "The name of a scenario is the name of its file without extension. Copies such as "
            "`plain (1).json` are read, too.",
            "", ""},
    CodeRow{"SCN216", "in_seeds beside a list of seeds",
            "in_seeds is a share of a number of seeds: use run.seeds.count.", "", ""},
    CodeRow{"SCN217", "a pinned file that is missing", "Paths are relative to the scenario file.",
            "", ""},
    CodeRow{"SCN218", "an unknown knob, or a value outside its range",
            "`brokersim scenario doc tuning` lists the knobs.", "", ""},
    CodeRow{"SCN219", "groups that overlap, or do not contain every broker",
            "Name every broker once, or end with [\"rest\"].", R"([["n1"], ["n2"]])",
            R"([["n1"], ["rest"]])"},
    CodeRow{"SCN220", "a shape that is impossible with this number of brokers",
            "halves need an even number, bridge 3 brokers, majorities_ring 5.", "", ""},
    CodeRow{"SCN221", "limits that contradict a scripted fault", "", "", ""},
    CodeRow{"SCN222", "stop_before_end is as long as the run phase, so no fault can happen", "", "",
            ""},
    CodeRow{"SCN223", "an id that is used twice or is unknown, or a fault that waits for itself",
            "", "", ""},
    CodeRow{"SCN224", "a target, key or argument that this kind of fault does not support",
            "`brokersim scenario doc KIND` shows what a kind of fault supports.",
            R"({"do": "crash", "target": "clients"})", R"({"do": "crash", "target": "n1"})"},
    CodeRow{"SCN225", "a scripted fault that always exceeds a strict fault budget",
            "Even a correct broker may lose data to this fault. If you intend that, use the budget "
            "beyond.",
            R"("limits": {"budget": "strict"})", R"("limits": {"budget": "beyond"})"},
    CodeRow{"SCN226", "a matrix with a key or value that it cannot vary",
            "A matrix takes paths of keys with a single value, such as workload.acks, and plain "
            "values for them. It has at most 64 combinations.",
            R"("matrix": {"workload.ack": ["1"]})", R"("matrix": {"workload.acks": ["1", "all"]})"},
    CodeRow{"SCN227", "covers something that does not exist", "", R"("covers": ["T99"])",
            R"("covers": ["T07"])"},
    CodeRow{"SCN228", "no expectation, neither here nor inherited",
            "A run without an expectation cannot pass.", "",
            R"("expect": {"holds": ["safety", "liveness"]})"},
    CodeRow{"SCN229", "an unknown event, probe or work in flight",
            "`brokersim scenario doc event` lists them.", R"({"event": "ack_send"})",
            R"({"event": "ack_sent"})"},
    CodeRow{"SCN230", "a feature for demonstrations only, without the tag demonstration", "", "",
            ""},
    CodeRow{"SCN231", "a named property that cannot fail in this scenario",
            "No fault of the scenario can violate it, or every loss is excused, so the scenario "
            "would pass whatever the broker does. Name only properties that can fail; every run "
            "checks all properties anyway.",
            R"("expect": {"holds": ["clean_shutdown"]})",
            R"("faults": {"script": [{"id": "a", "at": "1s", "do": "shutdown", "target": "n1"}]})"},
    CodeRow{"SCN232", "a fault that can never happen", "", R"("drop": {"probability": 0})",
            R"("drop": {"probability": 0.01})"},
    CodeRow{"SCN234", "a consumer group that is unknown, or that some run lacks",
            "workload.group names the first group; further ones get -2, -3 and so on. A fault, "
            "target or event of a group needs a member in every run.",
            R"x("target": "coordinator(biling)")x", R"x("target": "coordinator(billing)")x"},
    CodeRow{"SCN235", "a variation that cannot be read",
            "A finding may have a run.variation. Copy it whole from its command or its bundle.",
            R"("variation": "future:2500000")", R"("variation": "future:2500000:9f3c")"},
    CodeRow{"SCN236", "a key, fault, target or event that the system cannot support",
            "A system other than the broker has one log and simple clients, and the simulator "
            "knows only the facts that it reports. The message gives the reason.",
            "", ""},
    CodeRow{
        "SCN237", "a system that this program does not have",
        "Your own system is in the program that brokersim_add_system() builds. libraft and "
        "sqlite are modules, which need the headers of those libraries when brokersim is built.",
        R"("system": "kafka")", R"("system": "broker")"},
    CodeRow{"SCN238", "a condition that cannot be read or measured",
            "A condition is NAME or NAME(SUBJECT), a comparison, and a value with its unit. "
            "`scenario doc measurements` lists the names.",
            R"("that": ["p99_latency <= 200"])", R"("that": ["p99_latency <= 200ms"])"},
    CodeRow{"SCN239", "zones or replicas that do not fit the cluster",
            "Each broker is in exactly one zone, and a list of replicas names different brokers "
            "that every run has.",
            R"("zones": {"a": ["n1"], "b": ["n2"]})",
            R"("zones": {"a": ["n1"], "b": ["n2", "n3"]})"},
};

}  // namespace

std::span<const CodeRow> code_table() {
    return table;
}

const CodeRow* find_code(std::string_view code) {
    auto const* const found = std::find_if(table.begin(), table.end(),
                                           [&](const CodeRow& row) { return row.code == code; });
    return found == table.end() ? nullptr : found;
}

}  // namespace brokersim
