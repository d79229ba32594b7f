// Lists the first messages of each finding, and says how to settle an inconclusive verdict.
#include "reports/import/list_report.h"

#include "broker_core/base/append_text.h"
#include "files/alike.h"
#include "files/escape.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace brokersim::reports::lists {
namespace {

using broker::append_text;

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

void append_counts(std::string& text, const ListVerdict& verdict) {
    auto const how_read = [](const List& list) {
        return fmt::format(
            "{}; read as {}",
            list.empty_rows > 0 ? fmt::format(", {} empty lines", list.empty_rows) : "",
            list.reading.in_words());
    };
    auto const acked = static_cast<std::size_t>(verdict.judgement.sums.acked);
    append_text(text, "sent        {}: {}{}\n", verdict.sent_count,
                verdict.sent.reading.has(Role::answer) || verdict.sent.has_offsets ||
                        acked < verdict.sent_count
                    ? fmt::format("{} acknowledged, {} not", acked, verdict.sent_count - acked)
                    : "without answers, so all count as acknowledged",
                how_read(verdict.sent));
    append_text(text, "received    {}: {} different messages{}\n", verdict.received_count,
                verdict.distinct, how_read(verdict.received));
}

void append_list_findings(std::string& text, const Judgement& judgement) {
    for (auto const& [code, words] :
         {std::pair{Code::lost_acked, "acknowledged, but not in the log"},
          {Code::duplicate, "stored more than once, although the producer is idempotent"},
          {Code::aborted_read, "received, although their transaction was aborted"},
          {Code::phantom, "received, but not in the list of what was sent"},
          {Code::unseen, "acknowledged, but not received"},
          {Code::duplicate_allowed, "stored more than once"},
          {Code::received_again, "received more than once"},
          {Code::recovered, "received, although not acknowledged"},
          {Code::removed, "not received: compaction may have removed them"}}) {
        if (std::size_t const count = judgement.count(code); count > 0) {
            append_text(text, "{} {}\n  {}: {}\n", code_name(code), count, words,
                        first_values(judgement, code));
        }
    }
    for (const Finding& finding : judgement.anomalies) {
        if (finding.code > Code::phantom) {
            append_text(text, "{}\n  {}\n", code_name(finding.code), in_words(finding));
        }
    }
}

/// Paragraphs that say what the findings prove.
std::vector<std::string> conclusions(const ListCheck& check, const ListVerdict& verdict) {
    const Judgement& judgement = verdict.judgement;
    std::vector<std::string> said;
    auto const say = [&](std::size_t count, std::string_view words) {
        if (count > 0) {
            said.push_back(fmt::format("{} {}", count, words));
        }
    };
    if (judgement.sums.acked == 0) {
        said.push_back(
            "no message counts as acknowledged, so no loss can be found:\nwrite ok, or "
            "the offset, where the broker has answered" +
            (verdict.question.empty() ? "" : '\n' + verdict.question));
    }
    say(verdict.open,
        "missing messages have an answer that may be a success, such as None, or an\n"
        "error beside an offset: write ok, or what went wrong without an offset");
    say(judgement.count(Code::phantom),
        fmt::format("received messages were never sent, as far as {} says:\nthe reader also got "
                    "records of another run or another producer",
                    visible(check.sent.path)));
    say(judgement.count(Code::lost_acked),
        check.known.is_complete
            ? "acknowledged messages are lost: the list is complete, as you say, and lacks them"
            : "acknowledged messages are lost: the reader got records before and behind them");
    std::size_t const others =
        verdict.received_count - verdict.distinct + judgement.count(Code::phantom);
    say(judgement.count(Code::unseen),
        fmt::format(
            "acknowledged messages are missing, but no loss is proved:\nthe reader may have begun "
            "behind them, or stopped before them\n{}To know it, read the whole topic, and add "
            "--complete:\nkcat -b HOST:PORT -C -t TOPIC -o beginning -e -q -f '%p %o %s\\n' -X "
            "auto.offset.reset=error > {}",
            verdict.received_count == verdict.sent_count && others > 0
                ? fmt::format("The list ends after {} lines, as many as were sent. In a reader "
                              "that\nstops at a count, each of the {} repeated or foreign lines "
                              "takes the\nplace of a missing message\n",
                              verdict.received_count, others)
                : "",
            check.received.path == "-" ? "received.txt" : shell_quoted(check.received.path)));
    say(judgement.count(Code::removed),
        "missing messages count as compacted, whatever their record keys are.\nA history with "
        "\"record_key\" would tell whether each was replaced");
    say(judgement.count(Code::received_again),
        "messages were received more than once: stored twice, or delivered\ntwice, as after a "
        "rebalance. Offsets in the list would tell which");
    say(judgement.count(Code::duplicate_allowed),
        "messages are stored more than once. A retry explains that, unless\nthe producer was "
        "idempotent: then add --idempotent");
    if (said.empty()) {
        said.emplace_back(judgement.verdict == Verdict::pass
                              ? "every acknowledged message was received once"
                              : "see the findings above");
    }
    return said;
}

/// Lines about how the lists were read.
std::string reading_hints(const ListCheck& check, const ListVerdict& verdict) {
    std::string text;
    if (verdict.judgement.verdict == Verdict::inconclusive && verdict.may_hide_positions) {
        text +=
            "\nWhole lines were compared. If numbers in them are places, name the columns, as in"
            "\n--sent-columns=partition,offset,value --received-columns=partition,offset,value";
    }
    if (verdict.judgement.count(Code::inconsistent_offset) > 0 && !verdict.names_topics) {
        text +=
            "\nThe lists name no topics. If they have several, add a column `topic`:\neach topic "
            "has its own offsets";
    }
    if (verdict.redelivered > 0) {
        append_text(text, "\n{} lines repeat a record at its offset: it was delivered again",
                    verdict.redelivered);
    }
    for (auto const& [list, path] :
         {std::pair{&verdict.sent, &check.sent.path}, {&verdict.received, &check.received.path}}) {
        if (list->ignores_positions) {
            append_text(text, "\nnumbers in {} look like offsets, but do not fit the messages",
                        visible(*path));
        }
    }
    return text;
}

}  // namespace

std::string list_report(const ListCheck& check, const ListVerdict& verdict) {
    std::string text = fmt::format("{}\n", verdict_name(verdict.judgement.verdict));
    append_counts(text, verdict);
    append_list_findings(text, verdict.judgement);
    std::vector<std::string> paragraphs = conclusions(check, verdict);
    paragraphs.back() += reading_hints(check, verdict);
    for (const std::string& paragraph : paragraphs) {
        text += "answer      ";
        for (char const c : paragraph) {
            text.append(1, c).append(c == '\n' ? "            " : "");
        }
        text += '\n';
    }
    return text;
}

}  // namespace brokersim::reports::lists
