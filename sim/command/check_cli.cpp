// Options of `check`, and the format of a history in short.
#include "sim/command/check_cli.h"

#include "files/installation.h"
#include "files/output.h"
#include "reports/check.h"
#include "reports/csv_check.h"

#include <CLI/CLI.hpp>

#include <iostream>
#include <string>
#include <vector>

namespace brokersim {
namespace {

/// tests/command/histories.py checks the example.
constexpr const char* format_help =
    R"(A history has a header, then one JSON object per line, in the order of events:

{"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}}
{"process":1,"type":"invoke","f":"send","mops":[{"f":"send","key":"orders/0","value":"m1"}]}
{"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"orders/0","value":"m1","offset":0}]}
{"process":2,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"orders/0":[[0,"m1"]]}}]}
{"process":"drain","type":"ok","f":"drain","key":"orders/0","start":0,"hw":1,"records":[[0,"m1"]]}

  key    topic and partition          type   invoke, then ok, fail (certainly not stored) or info
  value  the message, best unique     drain  the final read of one partition, [start, hw)

Two lists do as well, one message per line, with any separator and heading:

  brokersim check --csv sent.csv received.csv

Exit codes: 0 pass, 1 fail, 6 inconclusive, 75 out of memory, 77 transactions, 125 not readable.)";

std::vector<reports::CsvRole> roles_or_throw(const std::string& option, const std::string& words) {
    std::vector<reports::CsvRole> roles;
    if (!words.empty()) {
        roles = reports::csv_roles(words);
        if (roles.empty()) {
            throw CLI::ValidationError(
                option, "\"" + words +
                            "\": name each column value, partition, offset, answer or -, and value "
                            "exactly once");
        }
    }
    return roles;
}

}  // namespace

struct CheckWords {
    explicit CheckWords(CLI::App& app)
        : check_app{*app.add_subcommand(
              "check", "judge what clients recorded: a history (JSON Lines), or two lists")} {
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
            .add_flag("--complete", lists_check.is_complete,
                      "the second list has all that was ever written to the topic: what is missing "
                      "there is lost")
            ->needs(csv);
        check_app
            .add_flag("--idempotent", lists_check.is_idempotent,
                      "the producer was idempotent: no retry explains a copy")
            ->needs(csv);
        check_app
            .add_flag("--compacted", lists_check.is_compacted,
                      "the topic is compacted: replaced records are not lost")
            ->needs(csv);
        check_app
            .add_flag("--as-written", lists_check.is_as_written,
                      "no program changed the lists: messages that differ in letter case, accents "
                      "or blanks are different messages")
            ->needs(csv);
        check_app
            .add_option(
                "--sent-columns", sent_columns,
                "what the columns are, if that is not found: value,partition,offset,answer; "
                "- for others; answer=WORD names the answer that means stored")
            ->needs(csv);
        check_app
            .add_option("--received-columns", received_columns, "the same for the second list")
            ->needs(csv);
        check_app.footer(std::string{format_help} +
                         "\n\nEvery field of a history: " + shipped_path("reports/RECORDING.md") +
                         "\nA recorder for kafka-python: " + shipped_path("reports/recorder.py"));
    }

    CLI::App& check_app;
    std::string history;
    std::vector<std::string> lists;
    reports::CsvCheck lists_check;
    std::string sent_columns;
    std::string received_columns;
    bool json = false;
};

CheckCli::CheckCli(CLI::App& app) : words_{std::make_unique<CheckWords>(app)} {}
CheckCli::~CheckCli() = default;

int CheckCli::run() const {
    OutputStream out;
    auto const output = words_->json ? reports::CheckOutput::json : reports::CheckOutput::text;
    if (words_->lists.empty()) {
        if (words_->history.empty()) {
            throw CLI::RequiredError("history");
        }
        return reports::run_check(words_->history, output, out, std::cerr);
    }
    reports::CsvCheck& check = words_->lists_check;
    check.sent = words_->lists[0];
    check.received = words_->lists[1];
    check.columns.sent = roles_or_throw("--sent-columns", words_->sent_columns);
    check.columns.received = roles_or_throw("--received-columns", words_->received_columns);
    return reports::run_csv_check(check, output, out, std::cerr);
}

}  // namespace brokersim
