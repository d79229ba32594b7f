// `brokersim explain` and `export`: a run described in words, or in the formats of other tools.
#include "files/escape.h"
#include "files/file_kind.h"
#include "files/installation.h"
#include "files/output.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/history/history_json.h"
#include "reports/history/unknowns.h"
#include "reports/judge/group_report.h"
#include "reports/pages/exports.h"
#include "reports/pages/jepsen.h"
#include "reports/results/upgrade.h"
#include "sim/command/command_line.h"
#include "sim/findings/run_text.h"
#include "sim/inspect/investigation.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <cstdint>
#include <sstream>
#include <string>
#include <vector>

namespace brokersim {
namespace {

struct ExplainCommand {
    SubjectWords subject;
    std::string message;  // "PRODUCER/NUMBER"; empty: the messages of the failure
    bool verbose = false;
};

struct ExportCommand {
    SubjectWords subject;
    std::string format;
    std::string message;  // for shiviz; empty: those of the failure, or all if the run passes
};

ExitCode explain_run(const Subject& subject, const ExplainCommand& command) {
    RunStory story =
        tell_run(subject, {.full_report = true,
                           .excerpt = ExcerptOptions{reports::upgrade_message_id(command.message)},
                           .find_needed_faults = command.message.empty()});
    const auto& [result, timeline, has_diverged] = story;
    std::string text = fmt::format("{}  seed {}  {}\n", subject.scenario.name,
                                   seed_text(subject.seed), name_of(result.verdict));
    if (!command.message.empty()) {
        std::uint32_t const message = find_message(timeline, command.message);
        text +=
            reports::ladder_text(timeline, message) + reports::deliveries_text(timeline, message);
    } else if (result.verdict == RunVerdict::fail) {
        text += "violated: " + failure_sentence(result) + "\n";
        investigate(subject, InvestigateFor::explanation, story);
        text += reports::explain_text(timeline, result.diagnosis);
        if (command.verbose) {
            text += reports::sums_text(result.judgement.sums) +
                    reports::trust_text(result.judgement, result.trust);
        }
        text += fmt::format(
            "\n{0}to see all that a step did:\n    {1} replay {2} --log state --window "
            "EVENT..EVENT\n"
            "to see what each process believed before the failing step:\n    {1} replay {2} "
            "--state-at FAIL-1{3}\n"
            "to see when a value changed:\n    {1} replay {2} --log state --filter field=NAME\n"
            "to see it in a browser:\n    {1} report {2}\n",
            failure_text(result), program_call(), subject.as_typed(),
            result.diagnosis.partition && !result.diagnosis.group
                ? " --filter " +
                      shell_quoted("partition=" +
                                   timeline.partitions[*result.diagnosis.partition].label)
                : "");
    } else {
        text += "nothing was violated; --message ID shows what happened to one message\n";
        text += reports::groups_text(result.judgement.groups) +
                reports::application_stories(timeline, result.judgement);
    }
    print_text(text);
    return ExitCode::ok;
}

/// Exports a recorded client history. It has no run to repeat, so only some formats are possible.
ExitCode export_history(const std::string& path, const std::string& format) {
    if (format != "jepsen" && format != "history") {
        fail_with(ExitCode::usage,
                  "{} is a history of clients, which becomes history or jepsen; "
                  "{} needs the run",
                  path, format);
    }
    TextInput input{path};
    std::string cut;
    auto history = reports::read_history(input, path, cut);
    if (!history) {
        warn("{}", history.error().text);
        return ExitCode::cannot_judge;
    }
    if (!cut.empty()) {
        warn("{}; the rest is exported", cut);
    }
    std::ostringstream text;
    if (format == "jepsen") {
        reports::infer_unknowns(*history);
        text << reports::jepsen_edn(*history);
    } else {
        reports::write_history(*history, text);
    }
    print_bytes(text.str());
    return ExitCode::ok;
}

ExitCode export_run(const Subject& subject, const ExportCommand& command) {
    std::string text;
    auto const [result, timeline, has_diverged] = tell_run(subject, {.history_json = &text});
    if (command.format == "perfetto") {
        text = reports::perfetto_json(timeline);
    } else if (command.format == "shiviz") {
        std::vector<std::uint32_t> messages = result.diagnosis.messages;
        if (!command.message.empty()) {
            messages = {find_message(timeline, command.message)};
        } else if (!messages.empty()) {
            say("only the {} of {} messages that the failure concerns; --message "
                "names another\n",
                messages.size(), timeline.messages.size());
        }
        text = reports::shiviz_log(timeline, messages);
    } else if (command.format == "jepsen") {
        std::istringstream recorded{text};
        auto const history = reports::read_history(recorded, "the run's history");
        if (!history) {
            fail_with(ExitCode::internal, "{}", history.error().text);
        }
        text = reports::jepsen_edn(*history);
    }
    print_bytes(text);
    return ExitCode::ok;
}

ExitCode export_command(const ExportCommand& command, const std::vector<std::string>& arguments) {
    if (!command.message.empty() && command.format != "shiviz") {
        warn("--message is ignored: it is only for --format shiviz");
    }
    if (kind_of_file(command.subject.name) == FileKind::history) {
        return export_history(command.subject.name, command.format);
    }
    return observe(command.subject, arguments,
                   [&](const Subject& subject) { return export_run(subject, command); });
}

}  // namespace

void add_explain_command(CommandLine& line) {
    static ExplainCommand explain;
    CLI::App& command =
        line.add("explain", "describe how a run came to fail, or the way of one message", [&] {
            return observe(explain.subject, line.arguments,
                           [](const Subject& subject) { return explain_run(subject, explain); });
        });
    add_subject(command, explain.subject);
    command.add_option("--message", explain.message, "PRODUCER/NUMBER");
    command.add_flag("-v,--verbose", explain.verbose, "also the sums of sends and reads");
}

void add_export_command(CommandLine& line) {
    static ExportCommand exported;
    CLI::App& command = line.add("export", "write a run in the format of another tool",
                                 [&] { return export_command(exported, line.arguments); });
    add_subject(command, exported.subject,
                "a bundle (folder or repro.json), a scenario with --seed or with one listed seed, "
                "or a recorded history");
    command.add_option("--format", exported.format, "history, jepsen, perfetto or shiviz")
        ->required()
        ->check(CLI::IsMember({"history", "jepsen", "perfetto", "shiviz"}));
    command.add_option("--message", exported.message,
                       "shiviz: only this message (PRODUCER/NUMBER)");
}

}  // namespace brokersim
