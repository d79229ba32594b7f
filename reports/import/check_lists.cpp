// Judges the two lists in every plausible interpretation, and asks the user if verdicts differ.
#include "reports/import/check_lists.h"

#include "files/alike.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/text_input.h"
#include "reports/import/list_report.h"
#include "reports/judge/check_exit.h"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <map>

namespace brokersim::reports::lists {
namespace {

using Outcome = tl::expected<ListVerdict, Question>;

Source source_of(const ListArgument& list, std::string_view text) {
    Source source{text, list.format, list.columns};
    const auto& columns = list.columns.columns;
    if (!columns.empty() && columns.front().name.empty()) {
        source.format.columns = columns.size();
        source.format.value_column = static_cast<std::size_t>(
            std::ranges::find(columns, Role::value, &ColumnRole::role) - columns.begin());
    }
    return source;
}

std::string command_for(const ListCheck& check, const ReadingPair& pair) {
    const Assumptions& known = check.known;
    return fmt::format(
        "{} check --csv {} {}{}{}{}{}{} {} {}", program_call(), shell_quoted(check.sent.path),
        shell_quoted(check.received.path), known.is_complete ? " --complete" : "",
        known.is_idempotent ? " --idempotent" : "", known.is_compacted ? " --compacted" : "",
        known.is_as_written ? " --as-written" : "",
        known.is_read_committed ? " --read-committed" : "", pair.sent.options(Side::sent),
        pair.received.options(Side::received));
}

tl::expected<std::string, std::string> text_of(const std::string& path) {
    auto text = (path == "-" ? read_text(std::cin) : read_text(path)).map(&Text::text);
    if (text && std::ranges::count(*text, '\n') > std::ptrdiff_t{list_lines_max}) {
        return tl::unexpected{fmt::format("it has more than {} lines", list_lines_max)};
    }
    return text;
}

int check_files(const ListCheck& check, CheckOutput output, std::ostream& out, std::ostream& err) {
    if (check.sent.path == "-" && check.received.path == "-") {
        err << "only one of the two lists can be standard input\n";
        return exit_cannot_judge;
    }
    auto const sent = text_of(check.sent.path);
    auto const received = sent ? text_of(check.received.path) : sent;
    if (!received) {
        err << visible(sent ? check.received.path : check.sent.path) << ": " << received.error()
            << '\n';
        return exit_cannot_judge;
    }
    Outcome const outcome = check_texts(check, *sent, *received);
    if (const std::string& remark = outcome ? outcome->warning : outcome.error().text;
        !remark.empty()) {
        err << visible(check.sent.path) << ", " << visible(check.received.path) << ": " << remark
            << '\n';
    }
    if (!outcome) {
        return outcome.error().kind == Question::Kind::transactions ? exit_unsupported
                                                                    : exit_cannot_judge;
    }
    if (output == CheckOutput::json) {
        write_json(out, outcome->judgement);
        out << '\n';
    } else {
        out << list_report(check, *outcome);
    }
    out.flush();
    return exit_code(outcome->judgement.verdict);
}

}  // namespace

tl::expected<ListVerdict, Question> check_texts(const ListCheck& check, std::string_view sent,
                                                std::string_view received) {
    Source const first = source_of(check.sent, sent);
    Source const second = source_of(check.received, received);
    auto const pairs = detect(first, second);
    if (!pairs) {
        return tl::unexpected{Question{pairs.error()}};
    }
    // For each distinct result, the first interpretation of the two lists that gives it.
    std::map<std::string_view, std::pair<const ReadingPair*, Outcome>> results;
    constexpr std::string_view misfits = "misfit";
    constexpr std::string_view unknown_answers = "a question about its answers";
    bool knows_answers = false;
    for (const ReadingPair& pair : *pairs) {
        Outcome outcome = read_messages(first, second, pair).and_then([&](Lists&& lists) {
            return judge_lists(std::move(lists), check.known);
        });
        knows_answers = knows_answers || (outcome && pair.sent.has(Role::answer));
        std::string_view const result = outcome ? verdict_name(outcome->judgement.verdict)
                                        : outcome.error().kind == Question::Kind::misfit ? misfits
                                        : outcome.error().kind == Question::Kind::answers
                                            ? unknown_answers
                                            : "a question";
        results.try_emplace(result, &pair, std::move(outcome));
    }
    // Discard interpretations that leave cells unexplained if another one makes sense of the lists.
    if (knows_answers) {
        results.erase(unknown_answers);
    }
    if (results.size() > 1) {
        results.erase(misfits);
    }
    if (results.size() == 1) {
        return std::move(results.begin()->second.second);
    }
    std::string text =
        "the lists fit several formats, with different results. Run the command "
        "that names the right ones:";
    for (const auto& [result, first_pair] : results) {
        const ReadingPair& pair = *first_pair.first;
        text += fmt::format("\n  {}, if the first list has {} and the second {}{}\n    {}", result,
                            pair.sent.in_words(), pair.received.in_words(),
                            first_pair.second ? "" : ": " + first_pair.second.error().text,
                            command_for(check, pair));
    }
    return tl::unexpected{Question{std::move(text)}};
}

int run_list_check(const ListCheck& check, CheckOutput output, std::ostream& out,
                   std::ostream& err) noexcept {
    return exit_code_of(check.sent.path, [&] { return check_files(check, output, out, err); });
}

}  // namespace brokersim::reports::lists
