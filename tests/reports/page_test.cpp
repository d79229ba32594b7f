// Tests of the HTML reports: they are valid and self-contained, whatever text they contain.
#include "reports/diagnosis/futures.h"
#include "reports/diagnosis/headline.h"
#include "reports/pages/campaign_page.h"
#include "reports/pages/run_chart.h"
#include "reports/pages/run_page.h"
#include "reports/pages/run_picture.h"
#include "tests/reports/campaign_samples.h"

#include <catch2/catch.hpp>

namespace brokersim::reports {
namespace {

constexpr std::int64_t ms = 1'000'000;

/// Two brokers, one partition; n1 leads, loses power, and n2 takes over.
Timeline fail_over() {
    Timeline timeline;
    timeline.brokers = 2;
    timeline.partitions = {Partition{"orders/0", 2}};
    timeline.messages = {TracedMessage{1, 7, 0}};
    auto const moment = [&](Change change, std::uint32_t node, std::int64_t at_ms) -> Moment& {
        Moment& made = timeline.moments.emplace_back();
        made.change = change;
        made.node = node;
        made.event = static_cast<std::uint64_t>(at_ms);
        made.time_ns = at_ms * ms;
        made.incarnation = 1;
        return made;
    };
    for (std::uint32_t const node : {1U, 2U}) {
        moment(Change::started, node, 1);
        moment(Change::opened, node, 1);
        moment(Change::serving, node, 2);
    }
    moment(Change::became_leader, 1, 100).term = 3;
    moment(Change::committed, 1, 200).committed = 40;
    timeline.rungs.push_back(Rung{Step::synced, 200, 200 * ms, 0, 1, 1});
    moment(Change::lost_power, 1, 500);
    moment(Change::became_leader, 2, 700).term = 4;
    moment(Change::violation, 2, 800).text = "R4: </svg><script>alert(1)</script>";
    timeline.faults = {Fault{"cut", "crash.power", {1}, 500, 500 * ms, -1, true}};
    timeline.faults[0].target = "n1";
    timeline.events = 900;
    return timeline;
}

Repro repro_of(const std::string& name) {
    Repro repro;
    repro.scenario_name = name;
    repro.seed = 42;
    repro.verdict = "fail";
    repro.violated = {"R4"};
    repro.summary = "R4 at event 800";
    repro.scenario_json = "{\"name\": \"" + name + "\"}";
    return repro;
}

std::string page_of(const std::string& name) {
    Timeline const timeline = fail_over();
    Repro const repro = repro_of(name);
    Diagnosis diagnosis;
    diagnosis.messages = {0};
    diagnosis.event = 800;
    diagnosis.time_ns = 800 * ms;
    return run_page(RunPage{repro, timeline, diagnosis, "the story", "figures", "runs/x",
                            "2 acknowledged messages lost"});
}

std::string picture_of(const Timeline& timeline, const PictureFocus& focus) {
    return run_picture(timeline, focus, "<svg></svg>");
}

/// The word for a change in reports/pages/picture/data.js.
std::string_view word_for(Change change) {
    switch (change) {
        case Change::phase:
            return "phase";
        case Change::started:
            return "started";
        case Change::start_failed:
            return "start_failed";
        case Change::crashed:
            return "crashed";
        case Change::lost_power:
            return "lost_power";
        case Change::stopped:
            return "stopped";
        case Change::broke:
            return "broke";
        case Change::became_leader:
            return "became_leader";
        case Change::stepped_down:
            return "stepped_down";
        case Change::serving:
            return "serving";
        case Change::committed:
            return "committed";
        case Change::fault_began:
            return "fault_began";
        case Change::fault_ended:
            return "fault_ended";
        case Change::violation:
            return "violation";
        case Change::opened:
            return "opened";
        case Change::deleted:
            return "deleted";
    }
    return "";
}

/// `const NAME = ["a", "b"];` without white space.
template <class Enumeration, class Word>
std::string list_in_script(const std::string& name, std::size_t count, Word word) {
    std::string list;
    for (std::size_t i = 0; i < count; ++i) {
        list +=
            (list.empty() ? "\"" : ",\"") + std::string{word(static_cast<Enumeration>(i))} + '"';
    }
    list = "const" + name + "=[" + list + "];";
    std::erase(list, ' ');
    return list;
}

}  // namespace

TEST_CASE("the script of the picture names steps, cargos and changes as the timeline counts them") {
    std::string script = picture_of(fail_over(), PictureFocus{});
    std::erase_if(script, [](char c) { return c == ' ' || c == '\n'; });
    auto const has = [&](const std::string& list) {
        INFO(list);
        CHECK(script.find(list) != std::string::npos);
    };
    has(list_in_script<Step>("steps", step_count, [](Step one) { return name_of(one); }));
    has(list_in_script<Cargo>("cargos", cargo_count, [](Cargo one) { return name_of(one); }));
    has(list_in_script<Change>("changes", static_cast<std::size_t>(Change::deleted) + 1, word_for));
}

TEST_CASE("stations in one event are one row only for successive messages of one producer") {
    Timeline timeline = fail_over();
    timeline.messages = {TracedMessage{1, 7, 0}, TracedMessage{1, 8, 0}, TracedMessage{2, 9, 0},
                         TracedMessage{2, 11, 0}};
    timeline.rungs.clear();
    for (std::uint32_t message = 0; message < 4; ++message) {
        timeline.rungs.push_back(Rung{Step::ack_sent, 200, 200 * ms, message, 1, 1});
    }
    std::string const picture = picture_of(timeline, PictureFocus{});
    CHECK(picture.find("\"message\":[0,2,1],\"count\":[2,1,1]") != std::string::npos);
}

TEST_CASE("the picture opens the partition of the message, else that of the first broken rule") {
    Timeline timeline = fail_over();
    timeline.partitions = {Partition{"orders/0"}, Partition{"orders/1"}, Partition{"orders/12"}};
    auto const opens = [&](std::optional<std::uint32_t> message, const std::string& partition) {
        PictureFocus focus;
        focus.message = message;
        std::string const picture = picture_of(timeline, focus);
        return picture.find("\"partition\":" + partition + "},\"events\"") != std::string::npos;
    };
    Moment& broken = timeline.moments.back();
    broken.text = "B10: n2: the producer table of orders/12 is not the fold of its log";
    CHECK(opens(std::nullopt, "2"));
    CHECK(opens(0, "0"));
    broken.text = "R9: n2 forgot its vote";
    CHECK(opens(std::nullopt, "0"));
    broken.partition = 1;
    CHECK(opens(std::nullopt, "1"));
}

TEST_CASE("the line of committed entries ends at the last one") {
    Timeline timeline = fail_over();
    timeline.moments.clear();
    for (std::uint64_t i = 1; i <= 1'000; ++i) {
        Moment& moment = timeline.moments.emplace_back();
        moment.change = Change::committed;
        moment.node = 1;
        moment.event = i;
        moment.time_ns = static_cast<std::int64_t>(i) * ms;
        moment.committed = i;
    }
    // The right end of the drawing, at its top.
    std::string const chart = commit_chart(timeline, 0, whole_run(timeline));
    CHECK(chart.find(" 1130,6 \">") != std::string::npos);
}

TEST_CASE("a failure that no client noticed begins with the broken rule") {
    Timeline const timeline = fail_over();
    Repro const repro = repro_of("one");
    std::string const page =
        run_page(RunPage{repro, timeline, Diagnosis{}, "", "", "runs/x",
                         client_headline(Judgement{}, RunIs::broken), nullptr, "", true});
    CHECK(page.find("</span> R4 broken, no client saw a message lost or doubled</h1>") !=
          std::string::npos);
}

TEST_CASE("a page names the functions that were located") {
    Timeline const timeline = fail_over();
    Repro const repro = repro_of("one");
    RunPage shown{repro, timeline, Diagnosis{}, "", "", "runs/x", ""};
    CHECK(run_page(shown).find("Where the bug may be") == std::string::npos);

    shown.suspects = "1  Wal::append <wal.cpp:10>";

    CHECK(run_page(shown).find("Wal::append &lt;wal.cpp:10&gt;") != std::string::npos);
}

TEST_CASE("the chart of a run shows leaders, power losses and violated rules") {
    Timeline const timeline = fail_over();
    std::string const chart = run_chart(timeline, whole_run(timeline));
    CHECK(chart.find("n1 leads orders/0 in term 3 from 0.100000 s") != std::string::npos);
    CHECK(chart.find("n1 lost power at 0.500000 s") != std::string::npos);
    CHECK(chart.find("n2 leads orders/0 in term 4") != std::string::npos);
    CHECK(chart.find(">R4</text>") != std::string::npos);
    // The first leadership ends where the power did: its bar is narrower than the rest of the run.
    ChartView late = whole_run(timeline);
    late.from_ns = 600 * ms;
    CHECK(run_chart(timeline, late).find("in term 3") == std::string::npos);
}

TEST_CASE("text in a page is never interpreted as markup") {
    std::string const page = page_of("</pre><script>\"&'\xff");
    // Two scripts are its own: the data of the picture, and what draws it.
    std::size_t scripts = 0;
    for (std::size_t at = page.find("<script"); at != std::string::npos;
         at = page.find("<script", at + 1)) {
        ++scripts;
    }
    CHECK(scripts == 2);
    CHECK(page.find("alert(1)</script>") == std::string::npos);
    CHECK(page.find("&lt;script&gt;") != std::string::npos);
    CHECK(page.find('\xff') == std::string::npos);
    // No network: nothing is fetched from anywhere. The address is the name of a format.
    std::size_t const name = page.find("http://www.w3.org/2000/svg");
    CHECK(page.find("http") == name);
    CHECK(page.find("http", name + 1) == std::string::npos);
    CHECK(page.find("src=") == std::string::npos);
}

TEST_CASE("a page begins with what clients lost, then the broken rule, with a link to its event") {
    std::string const page = page_of("one");
    std::size_t const lost = page.find("2 acknowledged messages lost");
    std::size_t const rule = page.find("<a href=\"#event=800\">event 800, 0.800000 s</a>: R4");
    CHECK(lost < rule);
    CHECK(rule < page.find("<svg"));
}

TEST_CASE("the picture of a run has its messages, and less of a run that is too long") {
    Timeline timeline = fail_over();
    Flight flight;
    flight.cargo = Cargo::heartbeat;
    flight.from = 1;
    flight.to = 2;
    flight.sent_event = 300;
    flight.event = 310;
    timeline.flights = {flight};
    PictureFocus const focus{800, 0, "brokersim", "runs/x"};
    std::string const whole = run_picture(timeline, focus, "<svg></svg>");
    CHECK(whole.find("\"flights\":{\"at\":[") != std::string::npos);
    CHECK(whole.find("This run is long") == std::string::npos);
    for (std::uint32_t i = 0; i < 200'000; ++i) {
        flight.sent_event = 1'000 + 10 * i;
        flight.event = flight.sent_event + 5;
        timeline.flights.push_back(flight);
    }
    std::string const less = run_picture(timeline, focus, "<svg></svg>");
    CHECK(less.size() < picture_bytes_max + 100'000);
    CHECK(less.find("This run is long") != std::string::npos);
}

TEST_CASE("the curve of futures names the event behind the largest rise") {
    FutureCurve curve;
    curve.points = {{0, 0, 40, 10}, {500, 500 * ms, 40, 12}, {501, 501 * ms, 40, 40}};
    CHECK(futures_sentence(curve).starts_with("no event decided it"));
    curve.before = 1;
    curve.step = 2;
    CHECK(futures_sentence(curve) ==
          "decided by event 501: it happens in 30 % of the futures before, and in 100 % after");
    CHECK(futures_table(curve).find("100 %  #########################  <-- here") !=
          std::string::npos);
    CHECK(futures_chart(curve).find("<a href=\"#event=501\">") != std::string::npos);
    CHECK(futures_chart(FutureCurve{}).find("<svg") != std::string::npos);
}

TEST_CASE("a rise of the curve counts only if chance cannot explain it") {
    auto const rise = [](std::uint64_t before, std::uint64_t after, std::uint64_t runs) {
        return rises(FuturesAfter{1, 0, runs, before}, FuturesAfter{2, 0, runs, after});
    };
    CHECK(rise(16, 40, 40));
    CHECK(rise(0, 5, 5));
    CHECK(rise(300, 500, 1000));
    CHECK_FALSE(rise(3, 5, 10));
    CHECK_FALSE(rise(20, 33, 40));
    CHECK_FALSE(rise(40, 40, 40));
    CHECK_FALSE(rise(40, 0, 40));
}

TEST_CASE("the headline counts what clients saw") {
    Judgement judgement;
    CHECK(client_damage(judgement).empty());
    CHECK(client_headline(judgement, RunIs::sound) == "no acknowledged message lost or doubled");
    CHECK(client_headline(judgement, RunIs::broken) == "no client saw a message lost or doubled");
    judgement.anomalies = {Finding{Code::lost_acked, {}}, Finding{Code::lost_acked, {}},
                           Finding{Code::duplicate, {}}};
    CHECK(client_damage(judgement) == "2 acknowledged messages lost, 1 message doubled");
    CHECK(worst_client_damage(judgement) == "2 acknowledged messages lost");
}

TEST_CASE("the headline says that a cluster did not recover, after any loss") {
    Judgement judgement;
    CHECK(client_headline(judgement, RunIs::stuck) ==
          "the cluster did not recover; no client saw a message lost or doubled");
    judgement.anomalies = {Finding{Code::lost_acked, {}}};
    CHECK(client_headline(judgement, RunIs::stuck) ==
          "1 acknowledged message lost; the cluster did not recover");
}

TEST_CASE("the headline denies no loss that is legal or unproven") {
    Judgement judgement;
    judgement.notes = {Finding{Code::unseen, {}}};
    CHECK(client_headline(judgement, RunIs::sound) == "no client saw a message lost or doubled");
    judgement.notes = {Finding{Code::duplicate_allowed, {}}, Finding{Code::lost_excused, {}},
                       Finding{Code::lost_excused, {}}};
    std::string const legal = "2 messages lost legally, 1 message doubled legally";
    CHECK(client_headline(judgement, RunIs::sound) == legal);
    CHECK(client_headline(judgement, RunIs::broken) == "no client saw an anomaly; " + legal);
    CHECK(client_damage(judgement).empty());
}

TEST_CASE("the same run gives the same page") {
    CHECK(page_of("one") == page_of("one"));
    CHECK(page_of("one") != page_of("two"));
}

TEST_CASE("a run without events has a page too") {
    Timeline timeline;
    Repro const repro = repro_of("empty");
    std::string const page = run_page(RunPage{repro, timeline, Diagnosis{}, "", "", "runs/x", ""});
    CHECK(page.ends_with("</html>\n"));
}

TEST_CASE("the page of a campaign links to the bundles and lists what was not found") {
    SeedResult seed = failed_seed(0, "R4/other/none");
    Summary summary = summary_of({seed});
    summary.canaries = {Canary{"ack-on-write", "ack-on-write", 64, 0, {}}};
    CHECK_THAT(campaign_page(summary),
               Catch::Contains("<a href=\"" + bundle_path(seed) + "/report.html\">") &&
                   Catch::Contains("canary ack-on-write") && Catch::Contains("1 bug in 64 runs"));

    seed.trace_hash = 0;  // its worker died, so there is no page
    CHECK_THAT(campaign_page(summary_of({seed})),
               Catch::Contains(bundle_path(seed) + "/repro.json\""));
}

TEST_CASE("the page of a campaign says what did not run") {
    Summary summary;
    summary.manifest.scenarios.emplace_back().name = "quick-swarm";
    CHECK_THAT(campaign_page(summary), Catch::Contains("no seed of 1 of the 1 scenarios") &&
                                           Catch::Contains("no planted bug ran"));
}

}  // namespace brokersim::reports
