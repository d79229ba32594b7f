// Options of `check`, and the format of a history in short.
#include "files/installation.h"
#include "files/output.h"
#include "reports/check.h"
#include "reports/import/check_lists.h"
#include "sim/command/command_line.h"

#include <iostream>
#include <string>
#include <vector>

namespace brokersim {
namespace {

/// The help text on the history format. tests/command/recorded_test.py checks its example.
constexpr const char* format_help =
    R"(A history has a header, then one JSON object per line, in the order of events:

{"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}}
{"process":1,"type":"invoke","f":"send","mops":[{"f":"send","key":"orders/0","value":"m1"}]}
{"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"orders/0","value":"m1","offset":0}]}
{"process":2,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"orders/0":[[0,"m1"]]}}]}
{"process":"drain","type":"ok","f":"drain","key":"orders/0","start":0,"hw":1,"records":[[0,"m1"]]}

  key    topic and partition          type   invoke, then ok, fail (certainly not stored) or info
  value  the message, best unique     drain  the final read of one partition, [start, hw)

`check` also reads the history.edn of Jepsen's or Maelstrom's Kafka workload.

Two lists do as well: what was sent, with its answers, and what was received.

  brokersim check --csv sent.csv received.txt

Without options, `check` reads whole lines, CSV with a heading, and what kcat -J and Kafka's tools
print. For any other list, name its format:

)";
constexpr const char* exit_help =
    "Exit codes: 0 pass, 1 fail, 6 inconclusive, 75 out of memory, 77 aborted messages in "
    "lists without --read-committed, 125 not readable.";

/// The options that describe one input list: the sent or the received messages.
struct ListWords {
    std::string option;  // "--sent" or "--received"
    std::string format = {};
    std::string columns = {};

    [[nodiscard]] reports::lists::ListArgument parse(const std::string& path) const {
        auto const or_throw = [this](auto parsed, const char* suffix) {
            if (!parsed) {
                throw CLI::ValidationError(option + suffix, parsed.error());
            }
            return std::move(*parsed);
        };
        return {path, or_throw(reports::lists::parse_format(format), "-format"),
                or_throw(reports::lists::parse_columns(columns), "-columns")};
    }
};

}  // namespace

void add_check_command(CommandLine& line) {
    static std::string history;
    static std::vector<std::string> lists;
    static reports::lists::Assumptions known;
    static ListWords sent{"--sent"};
    static ListWords received{"--received"};
    static bool json = false;
    CLI::App& check_app = line.add(
        "check", "judge what clients recorded: a history (JSON Lines or EDN), or two lists", [] {
            OutputStream out{json ? print_json : print_text};
            auto const output = json ? reports::CheckOutput::json : reports::CheckOutput::text;
            if (lists.empty()) {
                if (history.empty()) {
                    throw CLI::RequiredError("history");
                }
                return static_cast<ExitCode>(reports::run_check(history, output, out, std::cerr));
            }
            reports::lists::ListCheck const check{sent.parse(lists[0]), received.parse(lists[1]),
                                                  known};
            return static_cast<ExitCode>(
                reports::lists::run_list_check(check, output, out, std::cerr));
        });
    CLI::Option* const file =
        check_app.add_option("history", history, "file, or - for standard input");
    check_app.add_flag("--json", json, "one JSON object on stdout");
    CLI::Option* const csv =
        check_app
            .add_option("--csv", lists,
                        "SENT RECEIVED: the messages that were sent, with their answers, and "
                        "those that were received")
            ->expected(2)
            ->excludes(file);
    check_app
        .add_flag("--complete", known.is_complete,
                  "the second list has all that was ever written to the topic: what is missing "
                  "there is lost")
        ->needs(csv);
    check_app
        .add_flag("--idempotent", known.is_idempotent,
                  "the producer was idempotent: no retry explains a copy")
        ->needs(csv);
    check_app
        .add_flag("--compacted", known.is_compacted,
                  "the topic is compacted: replaced records are not lost")
        ->needs(csv);
    check_app
        .add_flag("--as-written", known.is_as_written,
                  "no program changed the lists: messages that differ in letter case, accents "
                  "or blanks are different messages")
        ->needs(csv);
    check_app
        .add_flag("--read-committed", known.is_read_committed,
                  "the consumer had isolation.level=read_committed: it must not get aborted "
                  "messages")
        ->needs(csv);
    check_app
        .add_option("--sent-format", sent.format, "the format of the first list, as named below")
        ->needs(csv);
    check_app
        .add_option("--sent-columns", sent.columns,
                    "its columns: value,topic,partition,offset,answer in their order, with - "
                    "for others, or each as ROLE:NAME; answer=WORD names the answer that means "
                    "stored")
        ->needs(csv);
    check_app.add_option("--received-format", received.format, "the format of the second list")
        ->needs(csv);
    check_app.add_option("--received-columns", received.columns, "its columns")->needs(csv);
    check_app.footer(
        format_help + reports::lists::formats_help() + "\n\n" + exit_help +
        "\n\nEvery field of a history: " + shipped_path("docs/reference/history-format.md") +
        "\nEvery format of a list: " + shipped_path("docs/reference/list-formats.md") +
        "\nA recorder for kafka-python: " + shipped_path("reports/import/recorder.py"));
}

}  // namespace brokersim
