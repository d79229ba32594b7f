// One list of members for each message serves both directions.
#include "sim/runner/protocol.h"

#include "files/escape.h"
#include "files/glib.h"
#include "reports/results/stored_members.h"
#include "sim/process/exit_code.h"
#include "sim/run.h"

#include <algorithm>
#include <utility>

namespace brokersim {

using reports::StoredMembers;

void members(StoredMembers& json, SeedRequest& request) {
    // A path need not be UTF-8, which JSON demands of a string.
    for (auto [key, path] : {std::pair{"path", &request.path},
                             {"patch", &request.patch},
                             {"bundles", &request.bundles},
                             {"shown_path", &request.shown_path}}) {
        std::string escaped = json.is_reading() ? "" : escape_url_path(*path);
        json.sparse(key, escaped);
        if (json.is_reading() && !escaped.empty()) {
            *path = taken(g_uri_unescape_string(escaped.c_str(), nullptr));
        }
    }
    json.required("seed", request.seed);
    json.sparse("bug", request.bug);
    json.sparse("is_bundle", request.is_bundle);
    json.required("net", request.net);
    json.required("diagnose", request.diagnose);
    json.sparse("cpu_limit_ns", request.cpu_limit_ns);
    json.sparse("checks", request.wanted.checks);
    json.sparse("details", request.wanted.details);
    json.sparse("survey", request.wanted.survey);
    json.sparse("json_line", request.wanted.json_line);
    json.sparse("report", request.wanted.report);
    json.sparse("text", request.wanted.text);
    json.sparse("pass_text", request.wanted.pass_text);
    json.sparse("history", request.wanted.history);
    json.sparse("explains", request.explains);
    json.sparse("repro_only", request.repro_only);
    json.sparse("wall_ns", request.wall_ns);
}

void members(StoredMembers& json, SeedOutcome::Fault& fault) {
    json.required("id", fault.id);
    json.required("kind", fault.kind);
    json.required("scripted", fault.is_scripted);
    json.required("fate", fault.fate);
}

void members(StoredMembers& json, SeedOutcome::Value& one) {
    json.required("name", one.name);
    json.required("expected", one.is_expected);
    json.required("unit", one.unit);
    json.required("outcome", one.outcome);
    json.sparse("value", one.value);
}

/// The line of a result file, with more members.
void members(StoredMembers& json, SeedOutcome& outcome) {
    members(json, outcome.result);
    json.sparse("beyond_budget", outcome.is_beyond_budget);
    json.sparse("unavailable", outcome.is_unavailable);
    json.list("fates", outcome.details.faults);
    counts_member(json, "probe_counts", outcome.details.probes);
    json.sparse("notes", outcome.details.notes);
    json.sparse("unstarted_steps", outcome.details.unstarted_steps);
    json.sparse_list("values", outcome.details.values);
    json.sparse("report", outcome.report);
    json.sparse("text", outcome.text);
    json.sparse("new_blocks", outcome.new_blocks);
    json.sparse("bundle_error", outcome.bundle_error);
}

namespace {

/// The line for `--json` and the history, which may have gigabytes, are JSON already. So they
/// follow the outcome as they are, with this for each line break.
constexpr char line_break = '\x1e';

template <class Message>
Message decode(std::string_view line) {
    return value_or_fail(
        StoredMembers::read<Message>(StoredMembers::Json::parse(line, nullptr, false)),
        ExitCode::internal, "a line of the workers' protocol");
}

}  // namespace

RunOptions SeedRequest::options() const {
    RunOptions options;
    options.checks.invariants = net != "history";
    options.judge = net != "invariants";
    options.surveys = wanted.survey;
    return options;
}

std::vector<std::string> SeedOutcome::effective_faults() const {
    std::vector<std::string> ids;
    for (const Fault& fault : details.faults) {
        if (fault.fate == ElementFate::effective) {
            ids.push_back(fault.id);
        }
    }
    return ids;
}

std::string encode(const SeedRequest& request) {
    return reports::json_text(StoredMembers::write(request));
}

std::string encode(const SeedOutcome& outcome) {
    std::string line = reports::json_text(StoredMembers::write(outcome)) + line_break +
                       outcome.json_line + line_break;
    std::ranges::replace_copy(outcome.history, std::back_inserter(line), '\n', line_break);
    return line;
}

SeedRequest decode_request(std::string_view line) {
    return decode<SeedRequest>(line);
}

SeedOutcome decode_outcome(std::string_view line) {
    auto const take_part = [&line] {
        std::string_view const part = line.substr(0, line.find(line_break));
        line.remove_prefix(std::min(part.size() + 1, line.size()));
        return part;
    };
    auto outcome = decode<SeedOutcome>(take_part());
    outcome.json_line = take_part();
    outcome.history = line;
    std::ranges::replace(outcome.history, line_break, '\n');
    return outcome;
}

}  // namespace brokersim
