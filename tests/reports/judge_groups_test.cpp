// The judge of groups against a model: no alarm and exact counts for a correct coordinator, and the
// right code for each mistake. HISTORIES=N in the environment asks for more runs.
#include "group_model.h"
#include "history_dice.h"
#include "reports/check.h"
#include "reports/history/history_json.h"
#include "reports/judge.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <set>
#include <sstream>

namespace brokersim::tests {

namespace {

using reports::Code;

std::uint64_t group_runs(std::uint64_t usual) {
    const char* const wish = std::getenv("HISTORIES");
    return wish == nullptr ? usual : std::strtoull(wish, nullptr, 10);
}

void require_no_alarm(const reports::History& history, const reports::Judgement& judgement) {
    if (!judgement.anomalies.empty()) {
        std::cerr << reports::history_text(history);
        FAIL(reports::in_words(judgement.anomalies.front()));
    }
}

/// The same lines, one process after the other, with the drains at the end.
reports::History without_real_time(reports::History history) {
    history.config.realtime = false;
    std::istringstream in{reports::history_text(history)};
    std::string text;
    std::getline(in, text);
    std::vector<std::string> lines;
    for (std::string line; std::getline(in, line);) {
        lines.push_back(line);
    }
    std::ranges::stable_sort(lines, std::greater{}, [](const std::string& line) {
        return line.starts_with(R"({"process":"drain")") ? "" : line.substr(0, line.find(','));
    });
    for (const std::string& line : lines) {
        text += "\n" + line;
    }
    std::istringstream sorted{text};
    return reports::read_history(sorted, "sorted").value();
}

}  // namespace

TEST_CASE("groups: a correct coordinator passes, whatever the history omits", "[judge][groups]") {
    std::set<Code> notes;
    for (std::uint64_t seed = 0; seed < group_runs(400); ++seed) {
        Dice dice{seed};
        auto const keeps = [&] { return seed % 2 == 0 || dice.chance(60); };
        Recorded const recorded{keeps(), keeps(), keeps(), keeps(), keeps(), keeps()};
        GroupRun const run = run_group(seed, recorded);
        CAPTURE(seed);
        reports::Judgement const judgement = reports::judge(run.history).value();
        require_no_alarm(run.history, judgement);
        for (const reports::Finding& note : judgement.notes) {
            notes.insert(note.code);
        }
        const reports::GroupAccount& group = judgement.groups.at(0);
        REQUIRE(group.never.broker + group.again.broker == 0);
        if (group.members > 0 && group.states_handling == recorded.handling) {
            REQUIRE(group.acked == std::ssize(run.times_handled));
            REQUIRE(group.once == std::ranges::count(run.times_handled, 1));
            REQUIRE(group.never.total() + group.not_reached ==
                    std::ranges::count(run.times_handled, 0));
            REQUIRE(group.acked ==
                    group.once + group.again.total() + group.never.total() + group.not_reached);
        }
    }
    notes.erase(Code::rewind_allowed);
    REQUIRE(notes == std::set{Code::committed_unhandled, Code::skipped_by_reset,
                              Code::skipped_by_admin, Code::not_reached, Code::repeated_uncommitted,
                              Code::repeated_by_zombie, Code::repeated_by_reset,
                              Code::repeated_by_rewind});
}

TEST_CASE("groups: a correct coordinator passes without real-time order", "[judge][groups]") {
    for (std::uint64_t seed = 0; seed < group_runs(100); ++seed) {
        CAPTURE(seed);
        reports::History const history = without_real_time(run_group(seed, {}).history);
        require_no_alarm(history, reports::judge(history).value());
    }
}

TEST_CASE("groups: every mistake of the coordinator gets its code", "[judge][groups]") {
    Code const mistake = GENERATE(Code::commit_lost, Code::deletion_lost, Code::phantom_offset,
                                  Code::two_owners, Code::zombie_commit);
    int made = 0;
    for (std::uint64_t seed = 0; seed < group_runs(100); ++seed) {
        GroupRun const run = run_group(seed, {}, mistake);
        made += run.has_mistake ? 1 : 0;
        if (run.has_mistake && reports::judge(run.history).value().count(mistake) == 0) {
            std::cerr << reports::history_text(run.history);
            FAIL(code_name(mistake) << ", seed " << seed);
        }
    }
    REQUIRE(made >= 3);
}

TEST_CASE("groups: the report names the blame and its assumptions", "[judge][groups]") {
    std::istringstream in{
        R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}}
{"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"t/0","value":"x","offset":0}]}
{"process":"a","type":"ok","f":"poll","mops":[{"f":"poll","records":{"t/0":[[0,"x"]]}}]}
{"process":"a","type":"ok","f":"commit","group":"g","offsets":{"t/0":1}}
{"process":"b","type":"ok","f":"subscribe","keys":["t/0"]}
{"process":"b","type":"ok","f":"poll","mops":[{"f":"poll","records":{"t/0":[[0,"x"]]}}]}
)"};
    std::ostringstream out;
    std::ostringstream err;
    REQUIRE(reports::run_check("-", in, reports::CheckOutput::text, out, err) == 1);
    using Catch::Matchers::Contains;
    CHECK_THAT(out.str(), Contains("t/0: b of group g got offset 0 (op 4), although the commit of "
                                   "1 had been acknowledged (op 2)"));
    CHECK_THAT(out.str(), Contains("g: acked 1 = handled once 0 + again 1 + never 0"));
    CHECK_THAT(out.str(), Contains("again 1 = broker 1 + application 0 + excused 0"));
    CHECK_THAT(out.str(), Contains("assumed: b names no \"group\""));
}

TEST_CASE("groups: an incomplete op gets a clear error", "[judge][groups]") {
    auto const [lines, error] = GENERATE(table<std::string, std::string>({
        {R"({"process":1,"type":"ok","f":"commit","offset":5})", "'offsets' is missing"},
        {R"({"process":1,"type":"ok","f":"commit","offsets":{"t/0":-1}})", "must not be negative"},
        {R"({"process":1,"type":"ok","f":"reset","offsets":{},"to":"end"})", "'to' must be"},
        {R"({"process":1,"type":"ok","f":"handle"})", "'records' is missing"},
        {R"({"process":1,"type":"ok","f":"join","group":"g"}
{"process":2,"type":"ok","f":"join","group":"h"}
{"process":3,"type":"ok","f":"commit","offsets":{}})",
         "op 2 (commit) needs a \"group\""},
    }));
    std::istringstream in{
        R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":true}})"
        "\n" +
        lines + "\n"};
    std::ostringstream out;
    std::ostringstream err;
    REQUIRE(reports::run_check("-", in, reports::CheckOutput::text, out, err) == 125);
    CHECK_THAT(err.str(), Catch::Matchers::Contains(error));
}

}  // namespace brokersim::tests
