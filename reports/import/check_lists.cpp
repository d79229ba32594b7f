// Reads the two lists, judges them, and prints the verdict or a question.
#include "reports/import/check_lists.h"

#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/text_input.h"
#include "reports/import/questions.h"
#include "reports/judge/check_exit.h"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

namespace brokersim::reports::lists {
namespace {

using broker::append_text;
using Outcome = std::expected<ListVerdict, Question>;

/// The readings that fit a list, or the misfit that came furthest.
std::expected<std::vector<List>, Question> readings_of(const std::vector<Parsed>& all,
                                                       const ListArgument& list, Side side) {
    std::vector<List> lists;
    Misfit furthest;
    for (const auto& [format, table, source] : all) {
        auto reading =
            table ? reading_of(*table, format, list.columns, side) : std::unexpected{table.error()};
        if (reading) {
            reading->is_named |= list.format.name == "lines";
            lists.push_back({std::move(*reading), &*table});
        } else if (auto const [line, why] = reading.error();
                   furthest.text.empty() || line > furthest.line) {
            furthest = {line,
                        fmt::format("the {} list does not fit the format {}: {}{}",
                                    side == Side::sent ? "first" : "second", shell_quoted(format),
                                    line == 0 ? "" : fmt::format("line {}: ", line), why)};
        }
    }
    if (lists.empty()) {
        return std::unexpected{Question{.text = furthest.text, .asks_formats = true}};
    }
    return lists;
}

/// The sorted hashes of a list's messages.
std::vector<std::size_t> hashes_of(const List& list) {
    std::vector<std::size_t> hashes;
    if (auto const column = list.reading.column_of(Role::value)) {
        std::ranges::transform(list.table->columns[*column].cells, std::back_inserter(hashes),
                               std::hash<std::string_view>{});
    }
    std::ranges::sort(hashes);
    return hashes;
}

/// The messages of the first readings that have the most of them in common.
std::expected<Lists, Question> matching(const std::vector<List>& sent,
                                        const std::vector<List>& received) {
    std::pair best{&sent.front(), &received.front()};
    std::size_t most = 0;
    for (std::size_t i = 0; i < sent.size() * received.size() && sent.size() + received.size() > 2;
         ++i) {
        std::pair const next{&sent[i / received.size()], &received[i % received.size()]};
        std::vector<std::size_t> common;
        std::ranges::set_intersection(hashes_of(*next.first), hashes_of(*next.second),
                                      std::back_inserter(common));
        best = common.size() > most ? next : best;
        most = std::max(most, common.size());
    }
    return read_messages(*best.first, *best.second);
}

/// The first affected messages, as "a, b, c and 7 more". Numbers are sorted numerically.
std::string first_values(const Judgement& judgement, Code code) {
    constexpr std::size_t most = 10;
    std::vector<std::string> values;
    judgement.for_each(code, [&](const Finding& finding) {
        values.push_back(finding.field("value")->values.front().text);
    });
    std::ranges::sort(values, {}, [](const std::string& text) {
        return std::tuple{!is_digits(text), is_digits(text) ? text.size() : 0,
                          std::string_view{text}};
    });
    std::size_t const count = values.size();
    values.resize(std::min(count, most));
    std::ranges::transform(values, values.begin(), visible_excerpt);
    return fmt::format("{}{}", fmt::join(values, ", "),
                       count > most ? fmt::format(" and {} more", count - most) : "");
}

/// How to find out whether missing messages are lost.
std::string advice_on_unseen(const ListCheck& check, const ListVerdict& verdict) {
    std::size_t const others =
        verdict.received_count - verdict.distinct + verdict.judgement.count(Code::phantom);
    bool const may_count = verdict.received_count == verdict.sent_count && others > 0;
    return fmt::format(
        "no loss is proved: the reader may have begun behind them, or stopped before them\n{}  To "
        "know it, read the whole topic:\n"
        "  kcat -b HOST:PORT -C -t TOPIC -o beginning -e -q -f '%p %o %s\\n' -X "
        "auto.offset.reset=error |\n  {} check --csv {} - --complete {}",
        may_count ? fmt::format("  The list ends after {} lines, as many as were sent. In a reader "
                                "that stops at a count,\n  each of the {} repeated or foreign "
                                "lines takes the place of a missing message\n",
                                verdict.received_count, others)
                  : "",
        program_call(), check.sent.path == "-" ? "SENT" : shell_quoted(check.sent.path),
        verdict.sent.options(Side::sent));
}

/// The verdict, how the lists were read, the findings, and what they prove.
std::string list_report(const ListCheck& check, const ListVerdict& verdict) {
    const Judgement& judgement = verdict.judgement;
    auto const acked = static_cast<std::size_t>(judgement.sums.acked);
    std::string text = fmt::format(
        "{}\nsent        {}: {}\n  read with {}\nreceived    {}: {} different messages\n  read "
        "with {}\n",
        verdict_name(judgement.verdict), verdict.sent_count,
        verdict.sent.has(Role::answer) || verdict.sent.has(Role::offset)
            ? fmt::format("{} acknowledged, {} not", acked, verdict.sent_count - acked)
            : "without answers, so all count as acknowledged",
        verdict.sent.options(Side::sent), verdict.received_count, verdict.distinct,
        verdict.received.options(Side::received));
    for (auto const& [code, words, advice] :
         std::initializer_list<std::tuple<Code, const char*, std::string>>{
             {Code::lost_acked, "acknowledged, but not in the log",
              check.known.is_complete ? "the list is complete, as you say"
                                      : "the reader got records before and behind them"},
             {Code::duplicate, "stored more than once", "the producer is idempotent, as you say"},
             {Code::aborted_read, "received", "their transaction was aborted"},
             {Code::phantom, "received, but not in the list of what was sent",
              "the reader also got records of another run or another producer"},
             {Code::unseen, "acknowledged, but not received", advice_on_unseen(check, verdict)},
             {Code::duplicate_allowed, "stored more than once",
              "a retry explains that, unless the producer was idempotent: then add --idempotent"},
             {Code::received_again, "received more than once",
              "offsets would tell whether they are stored twice, or delivered twice after a "
              "rebalance"},
             {Code::recovered, "received, although not acknowledged",
              "a send that failed may be stored"},
             {Code::removed, "not received, and perhaps compacted",
              "a history with \"record_key\" would tell whether each was replaced"}}) {
        if (std::size_t const count = judgement.count(code); count > 0) {
            append_text(text, "{} {}\n  {}: {}\n  {}\n", code_name(code), count, words,
                        first_values(judgement, code), advice);
        }
    }
    for (const Finding& finding : judgement.anomalies) {
        if (finding.code > Code::phantom) {
            append_text(text, "{}\n  {}\n", code_name(finding.code), in_words(finding));
        }
    }
    if (verdict.redelivered > 0) {
        append_text(text, "{} lines repeat a record at its offset: it was delivered again\n",
                    verdict.redelivered);
    }
    return text + (acked == 0 ? "no message counts as acknowledged, so no loss can be found\n"
                   : judgement.verdict == Verdict::pass && judgement.count(Code::removed) == 0
                       ? "every acknowledged message was received once\n"
                       : "");
}

std::expected<std::string, std::string> text_of(const ListArgument& list) {
    const std::string& path = list.path;
    auto text = (path == "-" ? read_text(std::cin) : read_text(path)).transform([](Text read) {
        return std::move(read.text);
    });
    if (text && std::ranges::count(*text, '\n') > std::ptrdiff_t{list_lines_max}) {
        return std::unexpected{fmt::format("it has more than {} lines", list_lines_max)};
    }
    // Two archives would be judged as lists of arbitrary bytes.
    constexpr std::size_t head_bytes = 4096;
    if (text && list.format.name.empty() && text->find('\0') < head_bytes) {
        return std::unexpected{
            "it has NUL bytes: unpack it, or convert it to UTF-8. If they belong to the messages, "
            "name its format"};
    }
    return text;
}

int check_files(const ListCheck& check, CheckOutput output, std::ostream& out, std::ostream& err) {
    if (check.sent.path == "-" && check.received.path == "-") {
        err << "only one of the two lists can be standard input\n";
        return exit_cannot_judge;
    }
    auto const sent = text_of(check.sent);
    auto const received = sent ? text_of(check.received) : sent;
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
        return outcome.error().is_about_transactions ? exit_unsupported : exit_cannot_judge;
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

std::expected<ListVerdict, Question> check_texts(const ListCheck& check, std::string_view sent,
                                                 std::string_view received) {
    std::array const parsed{parse_list(sent, check.sent), parse_list(received, check.received)};
    auto const first = readings_of(parsed[0], check.sent, Side::sent);
    auto const second = first ? readings_of(parsed[1], check.received, Side::received) : first;
    auto lists = second ? matching(*first, *second) : std::unexpected{second.error()};
    Outcome outcome =
        lists ? judge_lists(std::move(*lists), check.known) : std::unexpected{lists.error()};
    if (!outcome) {
        outcome.error().text += choices_text(check, outcome.error(), sent, received);
    }
    return outcome;
}

int run_list_check(const ListCheck& check, CheckOutput output, std::ostream& out,
                   std::ostream& err) noexcept {
    return exit_code_of(check.sent.path, [&] { return check_files(check, output, out, err); });
}

}  // namespace brokersim::reports::lists
