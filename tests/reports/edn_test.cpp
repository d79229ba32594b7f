// Histories of Jepsen and Maelstrom: their syntax, their limits and their verdicts.
#include "reports/history/edn.h"

#include "history_generator.h"
#include "reports/check.h"
#include "reports/history/history_json.h"
#include "reports/history/unknowns.h"
#include "reports/judge.h"
#include "reports/pages/jepsen.h"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>
#include <sstream>

namespace brokersim::tests {

namespace {

/// The verdict and the codes of the anomalies, or the error.
std::string verdict_of_edn(const std::string& text) {
    std::istringstream in{text};
    TextInput input{in};
    std::string cut;
    auto history = reports::read_history(input, "h", cut);
    if (!history) {
        return history.error().text;
    }
    reports::infer_unknowns(*history);
    reports::Judgement const judgement = reports::judge_packed(*history).value();
    std::string verdict{reports::verdict_name(judgement.verdict)};
    for (const reports::Finding& first : judgement.anomalies) {
        verdict += fmt::format(" {}", reports::code_name(first.code));
    }
    return verdict + (cut.empty() ? "" : " cut");
}

/// The invocation and the completion of an operation.
std::string edn_op(int process, std::string_view f, std::string_view asked, std::string_view type,
                   std::string_view answer, std::string_view more = "") {
    return fmt::format(
        "{{:type :invoke, :process {0}, :f :{1}, :value {2}}}\n"
        "{{:type :{3}, :process {0}, :f :{1}, :value {4}{5}}}\n",
        process, f, asked, type, answer, more);
}
std::string edn_send(int value, int offset, std::string_view type = "ok") {
    return edn_op(value, "send", fmt::format("[[:send 0 {}]]", value), type,
                  fmt::format("[[:send 0 [{} {}]]]", offset, value));
}
std::string edn_poll(std::string_view records, std::string_view type = "ok") {
    return edn_op(9, "poll", "[[:poll]]", type, fmt::format("[[:poll {{{}}}]]", records));
}
const std::string edn_seek =
    edn_op(9, "assign", "[0 1]", "ok", "[0 1]", " :seek-to-beginning? true");
const std::string edn_three = edn_send(1, 0) + edn_send(2, 1) + edn_send(3, 2);

}  // namespace

TEST_CASE("edn: a history is read however Clojure has printed it", "[edn]") {
    std::string const send = R"({:type :ok :process 0 :f :send :value [[:send "k\u00e9" [0 1]]]})";
    std::string const poll = R"({:type :ok :process 1 :f :poll :value [[:poll {"ké" [[0 1]]}]]})";
    std::string const noise = R"edn({:index 0, :type :info, :process :nemesis, :f :start-partition,
 :value [:isolated {"n1" #{"n2" "n3"}}], ; a comment }
 :error #error {:cause "two
lines ] \" \\ \ud83d\ude00" :via [{:type a.b.C$D :at [x y "z.clj" 1]}]},
 :more (##-Inf 1/2 1N 2.5M 1e-3 \] \newline #"\d+\"" #object[java.lang.Thread 0x1f "t"] #'a/b
        #inst "2024-01-01" #:a{:b 1} ^{:m 1} x #_ gone nil true)}
{:type :info, :process 4, :f :crash, :value nil}
)edn";
    std::string const text = GENERATE_COPY(
        send + "\n" + poll, send + poll, "[" + send + "\n " + poll + "]\n",
        "[\n" + send + poll + "\n]", "(" + send + ", " + poll + ")",
        "#jepsen.history.Op" + send + "\n#jepsen.history.Op" + poll,
        "\xef\xbb\xbf; saved on Windows\r\n" + send + "\r\n" + poll + "\r\n", noise + send + poll);
    INFO(text);
    CHECK(verdict_of_edn(text) == "PASS");
}

TEST_CASE("edn: a mistake or a limit is named with its line", "[edn]") {
    auto const [line, error] = GENERATE(table<std::string, std::string>({
        {"{:type :ok :process}", "the last key of a map has no value"},
        {"{:type :ok :value [1}}", "} stands where ] must"},
        {"]", "] stands where a value must"},
        {R"({:type "\q"})", R"(unknown escape \q)"},
        {"5", "a map with :type"},
        {"{:type :done :process 1 :f :poll :value []}", ":type must be"},
        {"{:type :ok :process 1 :f :txn :value [[:append 1 2]]}", ":append is no micro-operation"},
        {"{:type :ok :process 1 :f :send :value [[:send 1]]}", "a send is"},
        {"{:type :ok :process 1 :f :poll :value [[:poll {0 [1]}]]}", "a record is"},
        {"{:a " + std::string(reports::edn_depth_max + 1, '['), "nested more than 200 deep"},
        {"{:a " + std::string(1'000'000, '^'), "nested more than 200 deep"},
    }));
    std::string const said = verdict_of_edn(edn_send(1, 0) + line + "\n" + edn_send(2, 1));
    CHECK_THAT(said, Catch::StartsWith("h:3: ") && Catch::Contains(error));
}

TEST_CASE("edn: another workload is refused, and a cut history is judged", "[edn]") {
    CHECK_THAT(verdict_of_edn("{:type :ok :process 1 :f :read :value 3}"),
               Catch::Contains("Kafka workload"));
    CHECK(verdict_of_edn(edn_send(1, 0) + edn_poll("0 [[0 1]]") + "{:type :ok :pro") == "PASS cut");
}

TEST_CASE("edn: the anomalies of Jepsen's checker get their codes", "[edn]") {
    std::string const both = "[[:send 0 1] [:send 1 1]]";
    std::string const placed = "[[:send 0 [0 1]] [:send 1 [0 1]]]";
    std::string const later = edn_op(2, "send", "[[:send 1 2]]", "ok", "[[:send 1 [2 2]]]");
    std::string const subscribes = edn_op(9, "subscribe", "[0]", "ok", "[0]");
    std::string const twice = "[[:poll {0 [[0 1] [1 2]]}] [:poll {0 [[1 2] [2 3]]}]]";
    std::string const uncommitted =
        R"(; {"format":"brokersim-history/1","config":{"acks":"all","idempotent":true,)"
        R"("transactional":true,"isolation":"read_uncommitted"}})"
        "\n";
    auto const [text, verdict] = GENERATE_COPY(table<std::string, std::string>({
        {edn_three + edn_poll("0 [[0 1] [1 2] [2 3]]"), "PASS"},
        {edn_three + edn_poll("0 [[0 1] [2 3]]"), "FAIL LOST_ACKED POLL_SKIP"},
        {edn_three + edn_seek + edn_poll("0 [[1 2] [2 3]]"), "FAIL LOST_ACKED POLL_SKIP"},
        {edn_three + edn_poll("0 [[1 2] [2 3]]"), "INCONCLUSIVE"},  // it may have begun there
        {edn_send(1, 0) + edn_poll("0 [[0 1] [1 1]]"), "FAIL DUPLICATE"},
        {edn_send(1, 0, "fail") + edn_poll("0 [[0 1]]"), "FAIL ABORTED_READ"},
        {uncommitted + edn_send(1, 0, "fail") + edn_poll("0 [[0 1]]"), "PASS"},
        {edn_three + edn_seek + edn_poll("0 [[0 1] [1 2] [2 3]]") + edn_poll("0 [[2 3]]"),
         "FAIL POLL_NONMONOTONIC"},
        // A client goes back after a transaction that failed.
        {edn_three + edn_seek + edn_poll("0 [[0 1]]", "fail") + edn_poll("0 [[0 1] [1 2] [2 3]]"),
         "PASS"},
        {edn_three + edn_seek + subscribes + edn_poll("0 [[0 1] [1 2] [2 3]]") +
             edn_poll("0 [[2 3]]"),
         "PASS"},
        {edn_three + subscribes + edn_op(9, "poll", "[[:poll] [:poll]]", "ok", twice),
         "FAIL POLL_NONMONOTONIC"},
        {edn_three + subscribes +
             edn_op(9, "poll", "[[:poll] [:poll]]", "ok", twice, " :rebalance-log [{:keys [0]}]"),
         "PASS"},
        {edn_op(1, "send", both, "info", placed) + later + edn_seek +
             edn_poll("0 [[0 1]], 1 [[2 2]]"),
         "FAIL TORN_TRANSACTION"},
        {edn_op(1, "send", both, "info", placed) + later + edn_seek + edn_poll("1 [[2 2]]"),
         "PASS"},
        {edn_op(1, "txn", "[[:send 0 1] [:poll]]", "ok", "[[:send 0 [0 1]] [:poll {0 [[0 1]]}]]"),
         "FAIL UNCOMMITTED_READ"},
        {"{:type :invoke :process 1 :f :txn :value [[:send 0 1] [:poll]]}"
         "{:type :invoke :process 2 :f :txn :value [[:send 1 1] [:poll]]}"
         "{:type :ok :process 1 :f :txn :value [[:send 0 [0 1]] [:poll {1 [[0 1]]}]]}"
         "{:type :ok :process 2 :f :txn :value [[:send 1 [0 1]] [:poll {0 [[0 1]]}]]}",
         "FAIL UNCOMMITTED_READ"},  // G1c
    }));
    INFO(text);
    CHECK(verdict_of_edn(text) == verdict);
}

TEST_CASE("edn: the export of a legal history never fails", "[edn]") {
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
        std::istringstream in{seed % 3 == 0 ? transactional_history(seed) : legal_history(seed)};
        std::string const edn = reports::jepsen_edn(reports::read_history(in, "legal").value());
        INFO(in.str() << edn);
        REQUIRE_THAT(verdict_of_edn(edn), Catch::Equals("PASS") || Catch::Equals("INCONCLUSIVE"));
    }
}

TEST_CASE("edn: the export keeps lost, aborted and torn transactions", "[edn]") {
    std::set<std::string> kept;
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        std::istringstream in{transactional_history(
            seed, seed % 2 == 0 ? TransactionBug::tears : TransactionBug::shows_aborted)};
        reports::History history = reports::read_history(in, "broken").value();
        history.config.unknown.rebalances = reports::Choice::yes;  // as in all of Jepsen's
        reports::Judgement const judgement = reports::judge(history).value();
        std::string const verdict = verdict_of_edn(reports::jepsen_edn(history));
        for (reports::Code const code : {reports::Code::lost_acked, reports::Code::aborted_read,
                                         reports::Code::torn_transaction}) {
            INFO(in.str() << verdict);
            REQUIRE(verdict.contains(reports::code_name(code)) == (judgement.count(code) > 0));
            kept.emplace(judgement.count(code) > 0 ? reports::code_name(code) : "");
        }
    }
    CHECK(kept.size() == 4);
}

}  // namespace brokersim::tests
