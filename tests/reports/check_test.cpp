// `check`: exit codes, malformed lines with their positions, and the foreign log of the incident.
#include "reports/check.h"

#include "reports/history/history_json.h"
#include "reports/judge.h"

#include <catch2/catch.hpp>

#include <sstream>
#include <string>
#include <vector>

namespace brokersim::reports {

namespace {

const std::string head =
    R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}})"
    "\n";
const std::string acked =
    R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k","value":"a","offset":0}]})"
    "\n";
const std::string drained =
    R"({"process":"drain","type":"ok","f":"drain","key":"k","start":0,"hw":1,"records":[[0,"a"]]})"
    "\n";

struct Answer {
    int code;
    std::string out;
    std::string err;
};

Answer check(const std::string& text, CheckOutput output = CheckOutput::json) {
    std::istringstream in{text};
    std::ostringstream out;
    std::ostringstream err;
    int const code = run_check("-", in, output, out, err);
    return {code, out.str(), err.str()};
}

}  // namespace

TEST_CASE("check: a stream that throws at its end is read like any other", "[check]") {
    std::istringstream in{head + acked + drained};
    in.exceptions(std::ios::failbit | std::ios::badbit);
    std::ostringstream out;
    CHECK(run_check("-", in, CheckOutput::json, out, out) == 0);
}

TEST_CASE("check: a send without a partition may stand beside a poll without a result", "[check]") {
    std::string const ops =
        R"({"process":1,"type":"invoke","f":"send","mops":[{"f":"send","key":"k/-1","value":"a"}]})"
        "\n"
        R"({"process":1,"type":"ok","f":"send",)"
        R"("mops":[{"f":"send","key":"k/0","value":"a","offset":0}]})"
        "\n"
        R"({"process":2,"type":"ok","f":"poll","mops":[{"f":"poll","records":null}]})"
        "\n"
        R"({"process":"drain","type":"ok","f":"drain","key":"k/0","start":0,"hw":1,)"
        R"("records":[[0,"a"]]})"
        "\n";
    CHECK(check(head + ops).code == 0);
}

TEST_CASE("check: the judge rejects in memory the drains that the reader rejects", "[check]") {
    auto const flaw_of = [](const std::vector<std::int64_t>& starts) {
        History history;
        for (std::int64_t const start : starts) {
            history.drain(0, Drain{.key = history.names.key("k"), .start = start, .hw = 0});
        }
        auto const judgement = judge(history);
        return judgement ? "" : judgement.error().text;
    };
    CHECK(flaw_of({0}).empty());
    CHECK(flaw_of({0, 0}) == "a key is drained twice");
    CHECK(flaw_of({absent}) == "a drain needs a log start and a high watermark");
}

TEST_CASE("check: offsets reach further than other numbers", "[check]") {
    auto const at = [](std::int64_t offset, std::int64_t hw, const std::string& more = "") {
        std::string const first = std::to_string(offset);
        return check(head +
                     R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k",)" +
                     R"("value":"a","offset":)" + first + "}]" + more + "}\n" +
                     R"({"process":"drain","type":"ok","f":"drain","key":"k","start":)" + first +
                     R"(,"hw":)" + std::to_string(hw) + R"(,"records":[[)" + first + R"(,"a"]]})");
    };
    CHECK(at(number_max, number_max + 1).code == 0);
    CHECK(at(offset_max - 1, offset_max).code == 0);
    CHECK(at(offset_max, offset_max).code == 1);  // above the high watermark
    CHECK(at(offset_max, offset_max + 1).code == 125);
    CHECK(at(0, 1, R"(,"time":)" + std::to_string(number_max + 1)).code == 125);
}

TEST_CASE("check: the message about too large an offset names the largest one", "[check]") {
    for (std::string const offset :
         {"9223372036586340353", "9223372036854775808", "18446744073709551616", "1e19"}) {
        Answer const answer =
            check(head + R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k",)" +
                  R"("value":"a","offset":)" + offset + "}]}\n");

        CHECK(answer.code == 125);
        CHECK_THAT(answer.err, Catch::Contains("'offset' is out of range: the largest offset is "
                                               "9223372036586340352"));
    }
}

TEST_CASE("check: a sampled end above 2^62 is reported as it is", "[check]") {
    std::string const end = std::to_string(offset_max);
    Answer const answer = check(
        head + acked + R"({"process":"drain","type":"ok","f":"drain","key":"k","start":0,"hw":)" +
            end + R"(,"records":[[0,"a"]]})",
        CheckOutput::text);

    CHECK_THAT(answer.out + answer.err, Catch::Contains("1 of " + end + " (sampled end)"));
}

TEST_CASE("check: the verdict is the exit code, the object the last line", "[check]") {
    CHECK(check(head + acked + drained).code == 0);
    CHECK(check(head + acked).code == 6);
    Answer const failed = check(
        head + acked +
        R"({"process":"drain","type":"ok","f":"drain","key":"k","start":0,"hw":0,"records":[]})");

    CHECK(failed.code == 1);
    CHECK(failed.out.starts_with(R"({"v":1,"verdict":"FAIL","anomalies":[{"code":"LOST_ACKED")"));
    CHECK(failed.err.ends_with("to reproduce it:\n    ./dev run check -\n"));
}

TEST_CASE("check: a send is torn only if the history calls it a transaction", "[check]") {
    std::string const ops = R"(
{"process":1,"type":"info","f":"send","mops":[{"f":"send","key":"x","value":1},)"
                            R"({"f":"send","key":"y","value":2}]}
{"process":"drain","type":"ok","f":"drain","key":"x","start":0,"hw":2,"records":[[0,1]]}
{"process":"drain","type":"ok","f":"drain","key":"y","start":0,"hw":2,"records":[]})";
    std::string const config = head.substr(0, head.find('}'));

    auto const unstated = check(head + ops, CheckOutput::text);
    auto const stated = check(config + R"(,"transactional":true}})" + ops, CheckOutput::text);

    CHECK(unstated.code == 0);
    CHECK(unstated.out.contains(R"(say "transactional":true)"));
    CHECK(stated.code == 1);
    CHECK(stated.out.contains("TORN_TRANSACTION 1"));
}

TEST_CASE("check: a payload that is sent again after an abort is no aborted read", "[check]") {
    std::string text = head;
    for (const char* end : {"abort", "commit", "abort"}) {
        text += std::string{R"(
{"process":1,"type":"ok","f":"begin_transaction"}
{"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"x","value":"pay"}]}
{"process":1,"type":"ok","f":")"} +
                end + R"(_transaction"})";
    }
    text += R"(
{"process":2,"type":"ok","f":"assign","keys":["x"],"isolation":"read_uncommitted"}
{"process":2,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"x":[[0,"pay"],[2,"pay"]]}}]}
{"process":"drain","type":"ok","f":"drain","key":"x","start":0,"hw":6,"records":)";

    CHECK(check(text + R"([[2,"pay"]]})").code == 0);
    CHECK(check(text + R"([[2,"pay"],[4,"pay"]]})").code == 1);
    CHECK(check(text + "[]}").code == 1);
}

TEST_CASE("check: a file that cannot be read cannot be judged", "[check]") {
    std::ostringstream out;
    std::ostringstream err;

    CHECK(run_check("no/such/file", CheckOutput::json, out, err) == 125);
}

TEST_CASE("check: a cut last line is named, and the rest is judged", "[check]") {
    std::string const cut = R"({"process":1,"type":"ok","f":"se)";
    Answer const answer = check(head + acked + drained + cut);

    CHECK(answer.code == 0);
    CHECK(answer.err.starts_with("stdin:4: the last line is cut off; the rest is judged\n"));

    std::string const counted =
        R"({"format":"brokersim-history/1","ops":3,"config":{"acks":"all","idempotent":true}})";
    Answer const refused = check(counted + "\n" + acked + drained + cut);
    CHECK(refused.code == 125);
    CHECK(refused.err.find("names 3 ops, of which 2 are there") != std::string::npos);
}

TEST_CASE("check: a number that is read as text is the message that was sent", "[check]") {
    auto const answer = [](const std::string& sent, const std::string& read) {
        return check(head +
                     R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k",)" +
                     R"("value":)" + sent + R"(,"offset":0}]})" + "\n" +
                     R"({"process":"drain","type":"ok","f":"drain","key":"k","start":0,"hw":1,)" +
                     R"("records":[[0,)" + read + "]]}");
    };
    CHECK(answer("5", "\"5\"").code == 0);
    CHECK(answer("\"-7\"", "-7").code == 0);
    CHECK(answer("5.0", "5").code == 0);
    CHECK(answer("5", "\"05\"").code == 1);
    CHECK(answer("5", "\"5 \"").code == 1);
}

TEST_CASE("check: an answer after the drain is of unknown outcome", "[check]") {
    std::string const late = R"({"process":1,"type":"ok","f":"send",)"
                             R"("mops":[{"f":"send","key":"k","value":"b","offset":7}]})";
    Answer const answer = check(head + acked + drained + late);

    CHECK(answer.code == 0);
    CHECK(answer.out.find("LOST_ACKED") == std::string::npos);
}

TEST_CASE("check: malformed lines are rejected with their position", "[check][history]") {
    struct Row {
        std::string text;
        std::string error;
    };
    std::string const mop = R"("mops":[{"f":"send","key":"k","value":"b"}])";
    std::vector<Row> const rows{
        {"", "stdin:1: the header is missing"},
        {"{}", "stdin:1: the first line must have the format"},
        {"nonsense", "stdin:1: not JSON"},
        {"[1]", "stdin:1: 'line' must be an object"},
        {R"({"format":"brokersim-history/2","config":{}})", "stdin:1: the first line must have"},
        {R"({"format":"brokersim-history/1","config":{"acks":"all"}})",
         "stdin:1: 'idempotent' is missing"},
        {R"({"format":"brokersim-history/1","config":{"acks":"2","idempotent":true}})",
         "stdin:1: 'acks' must be"},
        {head + "\n\n{]", "stdin:4: not JSON"},
        {"{", "stdin:1: the text ends too early"},
        {R"({"format": 1, "name": "x"})", "stdin:1: the first line must have the format"},
        {head + R"({"type":"ok","f":"send"})", "stdin:2: 'process' is missing"},
        {head + R"({"process":1,"type":"done","f":"send"})", "stdin:2: 'type' must be"},
        {head + R"({"process":1,"type":"ok","f":"send"})", "stdin:2: 'mops' is missing"},
        {head + R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k"}]})",
         "stdin:2: 'value' is missing"},
        {head + R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":1,"value":1}]})",
         "stdin:2: 'key' must be a string"},
        {head +
             R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k","value":1.5}]})",
         "stdin:2: 'value' must be an integer or a string"},
        {head + R"({"process":1,"type":"ok","f":"txn"})", "stdin:2: unknown f \"txn\""},
        {head + R"({"process":1,"type":"ok","f":"drain"})", "stdin:2: unknown f \"drain\""},
        {head +
             R"({"process":1,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"k":[[0]]}}]})",
         "stdin:2: a record must be"},
        {head + R"({"process":1,"type":"ok","f":"send","type":"info",)" + mop + "}",
         "stdin:2: 'type' stands twice in one object"},
        {head + R"({"process":1,"type":"ok","f":"send","type":"info",)" + mop + "} // comment",
         "stdin:2: 'type' stands twice in one object"},
        {head + R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"k:\"",)"
                R"("value":"a","value":"b"}]})",
         "stdin:2: 'value' stands twice in one object"},
        {head + acked + drained +
             R"({"process":1,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"k":[]}}]})",
         "stdin:4: key k is read after its drain"},
        {head + acked + drained + drained, "stdin:4: key k is drained twice"},
        {head + R"({"process":1,"type":"ok","f":"send","attempts":0,)" + mop + "}",
         "stdin:2: 'attempts' must be from 1"},
        {head + R"({"process":1,"pos":3,"type":"ok","f":"send",)" + mop + "}",
         "stdin:2: 'pos' must be 0"},
        {head + R"({"process":"sim","type":"info","f":"hw","key":"k","node":1})",
         "stdin:2: 'hw' is missing"},
        {R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":true,)"
         R"("unknown":["time"]}})",
         "stdin:1: 'unknown' lists"},
        {R"({"format":"brokersim-history/1","ops":2,"config":{"acks":"all","idempotent":true}})"
         "\n" +
             acked,
         "stdin:2: the header names 2 ops, but the file has 1"},
    };
    for (const Row& row : rows) {
        Answer const answer = check(row.text);
        INFO(row.text);
        CHECK(answer.code == 125);
        CHECK(answer.out.empty());
        CHECK(answer.err.substr(0, row.error.size()) == row.error);
    }
}

namespace {

/// The incident's disk: 91 records of two other runs, then this run's 100; a reader that stops.
History foreign_log(bool stops) {
    History history;
    history.config.idempotent = true;
    history.config.reader_stops_at = stops ? 100 : 0;
    Names& names = history.names;
    KeyId const key = names.key("t/0");
    ProcessId const producer = names.process(1);
    std::vector<Record> log;
    for (int id = 42; id <= 164; id += 2) {
        log.push_back({static_cast<std::int64_t>(log.size()), names.value(names.run("F1"), 1, id)});
    }
    for (int id = 42; id <= 98; id += 2) {
        log.push_back({static_cast<std::int64_t>(log.size()), names.value(names.run("F2"), 1, id)});
    }
    for (int id = 0; id < 100; ++id) {
        SendMop const mop{key, names.value(names.run("R"), 1, id),
                          static_cast<std::int64_t>(log.size())};
        SendMop const asked{mop.key, mop.value};
        history.send_invoke(absent, producer, {&asked, 1});
        history.send_done(absent, producer, OpType::ok, {&mop, 1}, {.attempts = 1});
        log.push_back({mop.offset, mop.value});
    }
    std::span const read{log.data(), stops ? 100 : log.size()};
    PollPart const part{.key = key, .hw = 191, .from = 0, .records = read, .corrupt = {}};
    history.poll_invoke(absent, names.process(2));
    history.poll_done(absent, names.process(2), OpType::ok, {&part, 1});
    if (stops) {
        history.end(absent, key, 0, 191);
    } else {
        history.drain(
            absent,
            {.key = key, .start = 0, .hw = 191, .records = log, .control = {}, .corrupt = {}});
    }
    return history;
}

}  // namespace

TEST_CASE("check: a foreign log is reported, and no loss is derived from it (I-16)", "[check]") {
    History const history = foreign_log(true);
    auto const judgement = judge(history);
    REQUIRE(judgement.has_value());

    Answer const answer = check(history_text(history), CheckOutput::text);

    CHECK(judgement->count(Code::phantom) == 91);
    CHECK(judgement->count(Code::lost_acked) == 0);
    CHECK(judgement->count(Code::duplicate) == 0);
    CHECK(answer.code == 1);
    CHECK_THAT(
        answer.out,
        Catch::Contains(
            "PHANTOM     91 records of other runs: F1 62, F2 29\n"
            "read        100 of 191 (sampled end): own 9, extra copies 0, foreign 91, corrupt 0\n"
            "loss        not trustworthy: reader stopped before the sampled end; 91 foreign "
            "records in the log\n"
            "by bare id  received 71, missing 62, duplicates 29   (received + missing = 133 > sent "
            "100: at least 33 foreign ids)\n"));
}

TEST_CASE("check: whole numbers with a point are whole numbers", "[check]") {
    std::string const end = R"({"process":"sim","type":"info","f":"end","key":"k","end":2)";
    std::string const sent =
        R"({"process":1,"type":"invoke","f":"send","mops":[{"f":"send","key":"k","value":"a"}]})"
        "\n";

    Answer const plain = check(head + sent + acked + end + "}\n", CheckOutput::text);
    Answer const pointed = check(head + sent + acked + end + ".0}\n", CheckOutput::text);

    CHECK_THAT(plain.out, Catch::Contains("of 2 (sampled end)"));
    CHECK(pointed.out == plain.out);
}

TEST_CASE("check: the ordinary reader of the same disk reads everything", "[check]") {
    Answer const answer = check(history_text(foreign_log(false)), CheckOutput::text);

    CHECK_THAT(answer.out,
               Catch::Contains("PHANTOM     91 records of other runs: F1 62, F2 29\n"
                               "read        191 of 191 (sampled end): own 100, extra copies 0, "
                               "foreign 91, corrupt 0\n"));
    CHECK_THAT(answer.out, Catch::Contains("unseen 0\n"));
}

TEST_CASE("names: a message has one id, whichever way it is named", "[history]") {
    Names names;
    ValueId const message = names.value(names.run("r"), 7, 100'000);

    CHECK(names.value("r/7/100000") == message);
    CHECK(names.value_text(message) == "r/7/100000");
    CHECK(names.value("r/7/0100000") != message);
    CHECK(names.value(5) != names.value("5"));
    CHECK(names.value(-5) == names.value(-5));
}

}  // namespace brokersim::reports
