// Tests of the HTML reports: they are valid and self-contained, whatever text they contain.
#include "reports/diagnosis/futures.h"
#include "reports/diagnosis/headline.h"
#include "reports/pages/campaign_page.h"
#include "reports/pages/charts.h"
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
    moment(Change::commit_moved, 1, 200).index = 40;
    moment(Change::synced, 1, 200).count = 1;
    moment(Change::lost_power, 1, 500);
    moment(Change::became_leader, 2, 700).term = 4;
    moment(Change::violation, 2, 800).item =
        timeline.add_text("R4: </svg><script>alert(1)</script>");
    timeline.faults = {Fault{"cut", "crash.power", {1}, 500, 500 * ms, -1, true}};
    timeline.faults[0].target = "n1";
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

}  // namespace

TEST_CASE("the script of the picture names stations, cargos and changes by their numbers") {
    std::string script = picture_of(fail_over(), PictureFocus{});
    std::erase_if(script, [](char c) { return c == ' ' || c == '\n'; });
    // The position of a word in `const NAME = ["a", "b"];`.
    auto const place = [&](const std::string& name, std::string word) {
        std::erase(word, ' ');
        std::string list = script.substr(script.find("const" + name + "=["));
        list.resize(list.find(']'));
        REQUIRE(list.contains('"' + word + '"'));
        return static_cast<std::size_t>(
            std::ranges::count(list.substr(0, list.find('"' + word + '"')), ','));
    };
    for (std::size_t station = 0; station < station_count; ++station) {
        CHECK(place("steps", std::string{name_of(static_cast<Change>(station))}) == station);
    }
    for (const auto& [change, word] :
         std::map<Change, std::string>{{Change::phase, "phase"},
                                       {Change::started, "started"},
                                       {Change::start_failed, "start_failed"},
                                       {Change::crashed, "crashed"},
                                       {Change::lost_power, "lost_power"},
                                       {Change::stopped, "stopped"},
                                       {Change::broke, "broke"},
                                       {Change::became_leader, "became_leader"},
                                       {Change::stepped_down, "stepped_down"},
                                       {Change::serving, "serving"},
                                       {Change::commit_moved, "committed"},
                                       {Change::fault_began, "fault_began"},
                                       {Change::fault_ended, "fault_ended"},
                                       {Change::violation, "violation"},
                                       {Change::opened, "opened"},
                                       {Change::deleted, "deleted"}}) {
        CHECK(station_count + place("changes", word) == static_cast<std::size_t>(change));
    }
    for (const auto& [cargo, word] :
         std::map<Cargo, std::string>{{Cargo::produce, "produce request"},
                                      {Cargo::produce_reply, "produce response"},
                                      {Cargo::append, "append"},
                                      {Cargo::append_reply, "append reply"},
                                      {Cargo::heartbeat, "heartbeat"},
                                      {Cargo::heartbeat_reply, "heartbeat reply"},
                                      {Cargo::vote, "vote request"},
                                      {Cargo::vote_reply, "vote"},
                                      {Cargo::snapshot, "snapshot"},
                                      {Cargo::other, "message"},
                                      {Cargo::pre_vote, "pre-vote request"},
                                      {Cargo::pre_vote_reply, "pre-vote"},
                                      {Cargo::timeout_now, "order to campaign"},
                                      {Cargo::snapshot_reply, "snapshot reply"}}) {
        CHECK(place("cargos", word) == static_cast<std::size_t>(cargo));
    }
}

TEST_CASE("a console without folds gets the first items, and the count of the others") {
    Document document{Document::Text{.shows_folds = false}};
    document.short_list(std::vector<Pieces>(12, Pieces{"item"}));
    document.command("to go on", "resume");
    std::string const text = document.finish();
    CHECK(std::ranges::count(text, '\n') == 13);
    CHECK(text.ends_with("  item\nThe other 2: see the report\nto go on:\n    resume\n"));
}

TEST_CASE("a document says the same as text, Markdown and HTML") {
    auto const written = [](Document document) {
        document.fact("because", {"a <b> lies"});
        document.list(std::vector<std::string>{"crash"});
        document.exhibit(
            {Exhibit::Kind::replicas, "Replicas", {"broker", "role"}, {{"n1", "down"}}});
        document.html("<svg></svg>");
        return document.finish();
    };
    CHECK(written(Document{Document::Text{"> "}}) ==
          "> because a <b> lies\n>   crash\n> Replicas:\n>   broker  role\n>   n1      down\n");
    CHECK_THAT(written(Document{Document::Markdown{}}),
               Catch::StartsWith("**because** a ") && Catch::Contains("\n- crash\n") &&
                   Catch::EndsWith("| broker | role |\n|---|---|\n| n1 | down |\n\n") &&
                   !Catch::Contains("svg"));
    CHECK_THAT(written(Document{Document::Html{}}),
               Catch::Contains("<p><b>because</b> a &lt;b&gt; lies</p>") &&
                   Catch::Contains("<tr><td>n1</td><td>down</td></tr>") &&
                   Catch::Contains("<svg></svg>"));
}

TEST_CASE("the picture opens the partition that the broken rule names") {
    Timeline timeline = fail_over();
    timeline.partitions = {Partition{"orders/0"}, Partition{"orders/1"}, Partition{"orders/12"}};
    Diagnosis const diagnosis =
        diagnose(timeline,
                 {.violated = "B10",
                  .event = 20,
                  .text = "the producer table of orders/12 is not the fold of its log"},
                 {});

    std::string const page =
        run_page(RunPage{repro_of("x"), timeline, diagnosis, "", "", "runs/x", ""});

    CHECK(page.contains(R"("partition":2},"events")"));
}

TEST_CASE("the line of committed entries ends at the last one") {
    Timeline timeline = fail_over();
    timeline.moments.clear();
    for (std::uint64_t i = 1; i <= 1'000; ++i) {
        Moment& moment = timeline.moments.emplace_back();
        moment.change = Change::commit_moved;
        moment.node = 1;
        moment.event = i;
        moment.time_ns = static_cast<std::int64_t>(i) * ms;
        moment.index = i;
    }
    // The right end of the drawing, at its top.
    std::string const chart = commit_chart(timeline, 0);
    CHECK(chart.find(" 1130,6 \">") != std::string::npos);
}

TEST_CASE("a failure that no client noticed begins with the broken rule") {
    Timeline const timeline = fail_over();
    Repro const repro = repro_of("one");
    std::string const page =
        run_page(RunPage{repro, timeline, Diagnosis{}, "", "", "runs/x",
                         client_headline(Judgement{}, RunIs::broken), nullptr, "", true});
    CHECK(page.find("</span>: R4 broken, no client saw a message lost or doubled</h1>") !=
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
    std::string const chart = run_chart(timeline, ChartView{0, timeline.end_ns()});
    CHECK(chart.find("n1 leads orders/0 in term 3 at 0.100000 s") != std::string::npos);
    CHECK(chart.find("n1 power is lost; unsynced data may be gone at 0.500000 s") !=
          std::string::npos);
    CHECK(chart.find("n2 leads orders/0 in term 4") != std::string::npos);
    CHECK(chart.find(">R4</text>") != std::string::npos);
    // The first leadership ends where the power did: its bar is narrower than the rest of the run.
    ChartView late = ChartView{0, timeline.end_ns()};
    late.from_ns = 600 * ms;
    CHECK(run_chart(timeline, late).find("in term 3") == std::string::npos);
}

TEST_CASE("text in a page is never interpreted as markup") {
    std::string const page = page_of("</pre><script>\"&'\xff");
    // Three scripts are its own: the data of the picture, the states, and what draws them.
    std::size_t scripts = 0;
    for (std::size_t at = page.find("<script"); at != std::string::npos;
         at = page.find("<script", at + 1)) {
        ++scripts;
    }
    CHECK(scripts == 3);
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
    Moment flight{.change = Change::flight,
                  .cargo = Cargo::heartbeat,
                  .node = 1,
                  .event = 900,
                  .peer = 2,
                  .took = 5};
    timeline.moments.push_back(flight);
    PictureFocus const focus{800, 0, "brokersim", "runs/x"};
    std::string const whole = run_picture(timeline, focus, "<svg></svg>");
    CHECK(whole.find("\"flights\":{\"at\":[") != std::string::npos);
    CHECK(whole.find("This run is long") == std::string::npos);
    for (std::uint32_t i = 0; i < 200'000; ++i) {
        flight.event = 1'000 + 10 * i;
        timeline.moments.push_back(flight);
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
    summary.canaries = {{.scenario = "ack-on-write", .mutant = "ack-on-write", .seeds = 64}};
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
