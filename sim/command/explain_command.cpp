// Repeats the run with observers, and describes it.
#include "sim/command/explain_command.h"

#include "files/file_kind.h"
#include "files/installation.h"
#include "files/output.h"
#include "files/text_input.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/group_explanation.h"
#include "reports/history/history_json.h"
#include "reports/judge/group_report.h"
#include "reports/pages/jepsen.h"
#include "reports/pages/perfetto.h"
#include "reports/pages/shiviz.h"
#include "reports/results/upgrade.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/run.h"

#include <fmt/core.h>

#include <filesystem>
#include <sstream>

namespace brokersim {
namespace {

ExitCode explain_run(const Subject& subject, const ExplainCommand& command) {
    reports::Timeline timeline;
    RunOptions options;
    options.timeline = &timeline;
    options.excerpt = ExcerptOptions{reports::upgrade_message_id(command.message)};
    options.full_report = true;
    options.find_needed_faults = command.message.empty();
    options.plan = subject.recorded_plan();
    RunResult const result = run_subject(subject, options);
    warn_if_diverged(subject, result.trace_hash);
    std::string text = fmt::format("{}  seed {}  {}\n", subject.scenario.name,
                                   seed_text(subject.seed), name_of(result.verdict));
    if (!command.message.empty()) {
        std::optional<std::uint32_t> const message =
            timeline.find(reports::upgrade_message_id(command.message));
        if (!message) {
            say(
                fmt::format("brokersim: there is no message {} in this run. An id is "
                            "PRODUCER/NUMBER: producers from 1 to {}, numbers from 0\n",
                            command.message,
                            timeline.messages.empty() ? 0 : timeline.messages.back().producer));
            return ExitCode::usage;
        }
        text +=
            reports::ladder_text(timeline, *message) + reports::deliveries_text(timeline, *message);
    } else if (result.verdict == RunVerdict::fail) {
        text += "violated: " + failure_sentence(result) + "\n";
        text += failure_story(result, timeline);
        if (command.verbose) {
            text += reports::sums_text(result.judgement.sums) +
                    reports::trust_text(result.judgement, result.trust);
        }
        text += fmt::format("\n{}to see it in a browser:\n    {} report {}\n", failure_text(result),
                            program_call(), subject.as_typed());
    } else {
        text += "nothing was violated; --message ID shows what happened to one message\n";
        text += reports::groups_text(result.judgement.groups) +
                reports::application_stories(timeline, result.judgement);
    }
    print_text(text);
    return ExitCode::ok;
}

}  // namespace

ExitCode explain_command(const ExplainCommand& command, const std::vector<std::string>& arguments) {
    std::expected<Subject, ExitCode> const subject =
        find_watched(command.subject, command.seed, false, arguments);
    if (!subject) {
        return subject.error();
    }
    return observe([&] { return explain_run(*subject, command); });
}

namespace {

bool is_history(const std::string& path) {
    constexpr std::size_t enough = 4096;
    std::error_code ignored;
    auto const begin = std::filesystem::is_regular_file(path, ignored)
                           ? read_text(path, enough)
                           : std::unexpected{std::string{}};
    return begin && kind_of(begin->text) == FileKind::history;
}

/// Exports a recorded client history. It has no run to repeat, so only some formats are possible.
ExitCode export_history(const std::string& path, const std::string& format) {
    if (format != "jepsen" && format != "history") {
        say(
            fmt::format("brokersim: {} is a history of clients, which becomes history or jepsen; "
                        "{} needs the run\n",
                        path, format));
        return ExitCode::usage;
    }
    TextInput input{path};
    std::string cut;
    auto const history = reports::read_history(input, path, cut);
    if (!history) {
        say(fmt::format("brokersim: {}\n", history.error().text));
        return history.error().kind == reports::ReadError::Kind::transactional
                   ? ExitCode::unsupported
                   : ExitCode::cannot_judge;
    }
    if (!cut.empty()) {
        say(fmt::format("brokersim: {}; the rest is exported\n", cut));
    }
    std::ostringstream text;
    if (format == "jepsen") {
        text << reports::jepsen_edn(*history);
    } else {
        reports::write_history(*history, text);
    }
    print_bytes(text.str());
    return ExitCode::ok;
}

ExitCode export_run(const Subject& subject, const ExportCommand& command) {
    reports::Timeline timeline;
    std::string text;
    RunOptions options;
    options.timeline = &timeline;
    options.history_json = &text;
    options.plan = subject.recorded_plan();
    RunResult const result = run_subject(subject, options);
    warn_if_diverged(subject, result.trace_hash);
    if (command.format == "perfetto") {
        text = reports::perfetto_json(timeline);
    } else if (command.format == "shiviz") {
        std::vector<std::uint32_t> messages = result.diagnosis.messages;
        if (!command.message.empty()) {
            std::optional<std::uint32_t> const message =
                timeline.find(reports::upgrade_message_id(command.message));
            if (!message) {
                say(fmt::format("brokersim: there is no message {} in this run\n",
                                command.message));
                return ExitCode::usage;
            }
            messages = {*message};
        } else if (!messages.empty()) {
            say(
                fmt::format("only the {} of {} messages that the failure concerns; --message "
                            "names another\n",
                            messages.size(), timeline.messages.size()));
        }
        text = reports::shiviz_log(timeline, messages);
    } else if (command.format == "jepsen") {
        std::istringstream recorded{text};
        auto const history = reports::read_history(recorded, "the run's history");
        if (!history) {
            say(fmt::format("brokersim: {}\n", history.error().text));
            return ExitCode::internal;
        }
        text = reports::jepsen_edn(*history);
    }
    print_bytes(text);
    return ExitCode::ok;
}

}  // namespace

ExitCode export_command(const ExportCommand& command, const std::vector<std::string>& arguments) {
    if (!command.message.empty() && command.format != "shiviz") {
        say("brokersim: --message is ignored: it is only for --format shiviz\n");
    }
    if (is_history(command.subject)) {
        return export_history(command.subject, command.format);
    }
    std::expected<Subject, ExitCode> const subject =
        find_watched(command.subject, command.seed, false, arguments);
    if (!subject) {
        return subject.error();
    }
    return observe([&] { return export_run(*subject, command); });
}

}  // namespace brokersim
