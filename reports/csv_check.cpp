// Reads two lists, judges them, and words the answer.
#include "reports/csv_check.h"

#include "broker_core/base/append_text.h"
#include "files/text_input.h"
#include "reports/csv_history.h"
#include "reports/judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <exception>
#include <iostream>
#include <iterator>
#include <memory>
#include <new>
#include <set>
#include <tuple>

namespace brokersim::reports {

namespace {

constexpr int list_exit_internal = 70;
constexpr int list_exit_environment = 75;
constexpr int list_exit_unreadable = 125;

/// Removes findings about polls, which lists do not have; notes repeated reads, and sets
/// the verdict again.
void settle(Judgement& judgement, const CsvHistory& made, const CsvCheck& check) {
    std::erase_if(judgement.anomalies, [](const Finding& finding) {
        return finding.code == Code::poll_skip || finding.code == Code::poll_nonmonotonic;
    });
    for (const auto& [value, times] : made.again) {
        judgement.notes.push_back(
            {Code::received_again,
             {{"value", false, {{.kind = Datum::Kind::text, .number = 0, .text = value}}},
              {"times",
               false,
               {{.kind = Datum::Kind::number,
                 .number = static_cast<std::int64_t>(times),
                 .text = {}}}}}});
    }
    std::sort(judgement.notes.begin(), judgement.notes.end());
    bool const copies_explained =
        check.is_idempotent || judgement.count(Code::duplicate_allowed) == 0;
    // Then no loss could be found.
    bool const none_acked = judgement.sums.acked == 0;
    bool const conclusive = copies_explained && made.again.empty() && !none_acked &&
                            made.open == 0 &&
                            judgement.count(Code::unseen) + judgement.count(Code::vacuous) == 0;
    judgement.verdict = !judgement.anomalies.empty() ? Verdict::fail
                        : conclusive                 ? Verdict::pass
                                                     : Verdict::inconclusive;
}

/// "a, b, c and 7 more", numbers by size.
std::string named(const std::vector<Finding>& findings, Code code) {
    constexpr std::size_t most = 10;
    std::vector<std::string> values;
    for (const Finding& finding : findings) {
        if (finding.code == code) {
            values.push_back(finding.field("value")->values.front().text);
        }
    }
    std::sort(values.begin(), values.end(), [](const std::string& left, const std::string& right) {
        auto const rank = [](const std::string& text) {
            bool const is_number = text.find_first_not_of("0123456789") == std::string::npos;
            return std::tuple{!is_number, is_number ? text.size() : 0, std::string_view{text}};
        };
        return rank(left) < rank(right);
    });
    std::size_t const count = values.size();
    values.resize(std::min(count, most));
    return fmt::format("{}{}", fmt::join(values, ", "),
                       count > most ? fmt::format(" and {} more", count - most) : "");
}

/// Writes the report for people.
class Report {
public:
    Report(const CsvCheck& check, const CsvLists& lists, const CsvHistory& made,
           const Judgement& judgement)
        : check_{check}, lists_{lists}, made_{made}, judgement_{judgement} {}

    std::string text() {
        line("{}", verdict_name(judgement_.verdict));
        count_lists();
        findings();
        answer();
        return std::move(text_);
    }

private:
    template <class... Args>
    void line(fmt::format_string<Args...> format, Args&&... args) {
        broker::append_text(text_, format, std::forward<Args>(args)...);
        text_ += '\n';
    }

    [[nodiscard]] std::size_t count(Code code) const { return judgement_.count(code); }

    void count_lists() {
        const auto& sent = lists_.sent.messages;
        auto const acked = std::count_if(sent.begin(), sent.end(),
                                         [](const CsvMessage& message) { return message.acked; });
        bool const has_answers = lists_.sent.has(CsvField::answer) ||
                                 lists_.sent.has(CsvField::offset) || acked < std::ssize(sent);
        line("sent        {}: {}{}; read as {}", sent.size(),
             has_answers ? fmt::format("{} acknowledged, {} not", acked,
                                       sent.size() - static_cast<std::size_t>(acked))
                         : std::string{"without answers, so all count as acknowledged"},
             lists_.sent.empty > 0 ? fmt::format(", {} empty lines", lists_.sent.empty) : "",
             lists_.sent.in_words());
        std::set<std::string_view> distinct;
        for (const CsvMessage& message : lists_.received.messages) {
            distinct.insert(message.value);
        }
        distinct_ = distinct.size();
        line(
            "received    {}: {} different messages{}; read as {}", received(), distinct_,
            lists_.received.empty > 0 ? fmt::format(", {} empty lines", lists_.received.empty) : "",
            lists_.received.in_words());
    }

    [[nodiscard]] std::size_t received() const { return lists_.received.messages.size(); }

    void findings() {
        struct Words {
            Code code;
            std::string_view text;
        };
        for (const Words& words :
             {Words{Code::lost_acked, "acknowledged, but not in the log"},
              Words{Code::duplicate, "stored more than once, although the producer is idempotent"},
              Words{Code::phantom, "received, but not in the list of what was sent"},
              Words{Code::unseen, "acknowledged, but not received"},
              Words{Code::duplicate_allowed, "stored more than once"},
              Words{Code::received_again, "received more than once"},
              Words{Code::recovered, "received, although not acknowledged"},
              Words{Code::removed, "not received: compaction may have removed them"}}) {
            const auto& list = is_anomaly(words.code) ? judgement_.anomalies : judgement_.notes;
            if (count(words.code) > 0) {
                line("{} {}\n  {}: {}", code_name(words.code), count(words.code), words.text,
                     named(list, words.code));
            }
        }
        for (const Finding& finding : judgement_.anomalies) {
            if (finding.code > Code::phantom || finding.code == Code::aborted_read) {
                line("{}\n  {}", code_name(finding.code), in_words(finding));
            }
        }
    }

    void answer() {
        std::size_t const first = text_.size();
        explain_answers();
        explain_foreign();
        explain_lost();
        explain_missing();
        explain_removed();
        explain_copies();
        if (text_.size() == first) {
            line("answer      {}", judgement_.verdict == Verdict::pass
                                       ? "every acknowledged message was received once"
                                       : "see the findings above");
        }
        if (judgement_.verdict != Verdict::pass) {
            offer_offsets();
            offer_topics();
        }
        if (made_.redelivered > 0) {
            line("            {} lines repeat a record at its offset: it was delivered again",
                 made_.redelivered);
        }
        for (const auto& [list, path] : {std::pair{&lists_.sent, &check_.sent},
                                         std::pair{&lists_.received, &check_.received}}) {
            if (list->ignores_places) {
                line("            numbers in {} look like offsets, but do not fit the messages",
                     *path);
            }
        }
    }

    void offer_offsets() {
        std::vector<std::string_view> names;
        for (CsvField const role : lists_.roles_with_offsets) {
            names.push_back(csv_field_name(role));
        }
        if (!names.empty()) {
            line("            Whole lines were compared. If numbers in them are offsets, add:");
            line("            --sent-columns={0} --received-columns={0}",
                 fmt::format("{}", fmt::join(names, ",")));
        }
    }

    void offer_topics() {
        auto const names_topics = [](const CsvList& list) {
            return std::ranges::any_of(
                list.messages, [](const CsvMessage& message) { return !message.topic.empty(); });
        };
        if (count(Code::inconsistent_offset) > 0 && !names_topics(lists_.sent) &&
            !names_topics(lists_.received)) {
            line(
                "            The lists name no topics. If they have several, add a column "
                "`topic`:");
            line("            each topic has its own offsets");
        }
    }

    void explain_foreign() {
        if (count(Code::phantom) > 0) {
            line("answer      {} received messages were never sent, as far as {} says:",
                 count(Code::phantom), check_.sent);
            line("            the reader also got records of another run or another producer");
        }
    }

    void explain_answers() {
        if (judgement_.sums.acked == 0) {
            line("answer      no message counts as acknowledged, so no loss can be found:");
            line("            write ok, or the offset, where the broker has answered");
            if (!lists_.sent.question.empty()) {
                line("            {}", lists_.sent.question);
            }
        }
        if (made_.open > 0) {
            line("answer      {} missing messages have an answer such as None, which may mean no",
                 made_.open);
            line("            error or no answer: write ok, or what went wrong");
        }
    }

    void explain_lost() {
        if (count(Code::lost_acked) > 0) {
            line("answer      {} acknowledged messages are lost: {}", count(Code::lost_acked),
                 check_.is_complete ? "the list is complete, as you say, and lacks them"
                                    : "the reader got records before and behind them");
        }
    }

    void explain_missing() {
        if (count(Code::unseen) == 0) {
            return;
        }
        line("answer      {} acknowledged messages are missing, but no loss is proved:",
             count(Code::unseen));
        line("            the reader may have begun behind them, or stopped before them");
        std::size_t const others = received() - distinct_ + count(Code::phantom);
        if (received() == lists_.sent.messages.size() && others > 0) {
            line("            The list ends after {} lines, as many as were sent. In a reader that",
                 received());
            line("            stops at a count, each of the {} repeated or foreign lines takes the",
                 others);
            line("            place of a missing message");
        }
        line("            To know it, read the whole topic, and add --complete:");
        line(
            "            kcat -b HOST:PORT -C -t TOPIC -o beginning -e -q -f '%p %o %s\\n' -X "
            "auto.offset.reset=error > {}",
            check_.received == "-" ? "received.txt" : check_.received);
    }

    void explain_removed() {
        if (count(Code::removed) > 0) {
            line(
                "answer      {} missing messages count as compacted, whatever their record keys "
                "are.",
                count(Code::removed));
            line("            A history with \"record_key\" would tell whether each was replaced");
        }
    }

    void explain_copies() {
        if (count(Code::received_again) > 0) {
            line("answer      {} messages were received more than once: stored twice, or delivered",
                 count(Code::received_again));
            line("            twice, as after a rebalance. Offsets in the list would tell which");
        }
        if (count(Code::duplicate_allowed) > 0) {
            line("answer      {} messages are stored more than once. A retry explains that, unless",
                 count(Code::duplicate_allowed));
            line("            the producer was idempotent: then add --idempotent");
        }
    }

    const CsvCheck& check_;
    const CsvLists& lists_;
    const CsvHistory& made_;
    const Judgement& judgement_;
    std::size_t distinct_ = 0;
    std::string text_;
};

/// Returns whether the list has one.
bool report_error(const std::string& path, TextInput& list, std::ostream& err) {
    list.peek();  // only reading shows whether it can be read
    if (!list.error().empty()) {
        err << path << ": " << list.error() << '\n';
    }
    return !list.error().empty();
}

int judge_lists(const CsvCheck& check, TextInput& sent, TextInput& received, CheckOutput output,
                std::ostream& out, std::ostream& err) {
    auto const has_read_error = [&] {
        return report_error(check.sent, sent, err) || report_error(check.received, received, err);
    };
    if (has_read_error()) {
        return list_exit_unreadable;
    }
    auto const lists = read_lists(sent, received, check.columns,
                                  check.is_as_written ? Alike::different : Alike::doubtful);
    if (has_read_error()) {  // a list has ended early
        return list_exit_unreadable;
    }
    if (!lists) {
        err << check.sent << ", " << check.received << ": " << lists.error() << '\n';
        return list_exit_unreadable;
    }
    if (!lists->note.empty()) {
        err << check.sent << ", " << check.received << ": " << lists->note << '\n';
    }
    CsvHistory const made = csv_history(*lists, check);
    auto judgement = judge(made.history);
    if (!judgement) {
        err << check.sent << ", " << check.received << ": " << judgement.error().text << '\n';
        return list_exit_internal;
    }
    settle(*judgement, made, check);
    if (output == CheckOutput::json) {
        out << to_json(*judgement) << '\n';
    } else {
        out << Report{check, *lists, made, *judgement}.text();
    }
    out.flush();
    return judgement->verdict == Verdict::pass ? 0 : judgement->verdict == Verdict::fail ? 1 : 6;
}

}  // namespace

int run_csv_check(const CsvCheck& check, CheckOutput output, std::ostream& out,
                  std::ostream& err) noexcept {
    try {
        if (check.sent == "-" && check.received == "-") {
            err << "only one of the two lists can be standard input\n";
            return list_exit_unreadable;
        }
        auto const open = [](const std::string& path) {
            return path == "-" ? std::make_unique<TextInput>(std::cin)
                               : std::make_unique<TextInput>(path);
        };
        auto const sent = open(check.sent);
        auto const received = open(check.received);
        return judge_lists(check, *sent, *received, output, out, err);
    } catch (const std::bad_alloc&) {
        std::fputs("brokersim: out of memory\n", stderr);
        return list_exit_environment;
    } catch (const std::exception& error) {
        std::cerr.clear();
        std::cerr << check.sent << ": " << error.what() << '\n';
        return list_exit_internal;
    }
}

}  // namespace brokersim::reports
