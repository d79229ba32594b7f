// The page from top to bottom: what was lost and why, picture, story, drawings, faults, commands.
#include "reports/pages/run_page.h"

#include "files/escape.h"
#include "files/installation.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/pages/client_chart.h"
#include "reports/pages/page.h"
#include "reports/pages/run_chart.h"
#include "reports/pages/run_picture.h"
#include "reports/terms/rules.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <sstream>
#include <utility>

namespace brokersim::reports {
namespace {

constexpr std::int64_t around_ns = 300'000'000;  // margin around the period of the close-up
constexpr std::size_t lanes_bytes_max = 400'000;

/// The time range for the close-up: the life of the affected message, or else the failure, plus a
/// margin.
ChartView close_up(const RunPage& page) {
    ChartView const whole = whole_run(page.timeline);
    std::int64_t from = page.diagnosis.time_ns;
    std::int64_t to = page.diagnosis.time_ns;
    std::optional<std::uint32_t> message;
    if (!page.diagnosis.messages.empty()) {
        message = page.diagnosis.messages.front();
        for (const Rung& rung : page.timeline.rungs) {
            if (rung.message == *message) {
                from = std::min(from, rung.time_ns);
                to = std::max(to, rung.time_ns);
            }
        }
    }
    return ChartView{std::max(from - around_ns, whole.from_ns),
                     std::max(std::min(to + around_ns, whole.to_ns), whole.from_ns + 1), message};
}

/// A table of the log indexes of each partition on each broker, as of its last commit up to
/// `event`.
std::string ends_at(const Timeline& timeline, std::uint64_t event) {
    std::map<std::pair<std::uint32_t, std::uint32_t>, const Moment*> last;
    std::map<std::uint32_t, std::string> lives;  // by broker
    for (const Moment& moment : timeline.moments) {
        if (moment.event > event || moment.node == 0) {
            continue;
        }
        if (moment.change == Change::committed) {
            last[{moment.partition, moment.node}] = &moment;
        } else if (moment.change == Change::started || ends_life(moment.change)) {
            lives[moment.node] =
                fmt::format("{} since {}", ends_life(moment.change) ? "down" : "up",
                            seconds_text(moment.time_ns));
        }
    }
    std::vector<std::vector<std::string>> rows;
    for (const auto& [where, moment] : last) {
        rows.push_back({timeline.partitions[where.first].label, fmt::format("n{}", where.second),
                        fmt::format("{}", moment->committed), fmt::format("{}", moment->synced),
                        fmt::format("{}", moment->appended),
                        fmt::format("event {}, {}", moment->event, seconds_text(moment->time_ns)),
                        lives[where.second]});
    }
    if (rows.empty()) {
        return "<p>No broker had committed anything yet.</p>\n";
    }
    return html_table(
        {"partition", "broker", "committed", "synced", "appended", "as of", "at the failure"},
        rows);
}

std::string faults_of(const Repro& repro) {
    std::vector<std::vector<std::string>> rows;
    for (const Repro::FaultRow& fault : repro.faults) {
        rows.push_back({fault.id, fault.kind, fault.target, fault.fate});
    }
    return html_table({"fault", "kind", "target", "result"}, rows);
}

/// The first broken rule, with a link to its event in the picture.
std::string first_broken(const RunPage& page) {
    const std::vector<Moment>& moments = page.timeline.moments;
    auto const broken = std::find_if(moments.begin(), moments.end(), [](const Moment& moment) {
        return moment.change == Change::violation;
    });
    if (broken == moments.end()) {
        return page.repro.summary.empty() ? "" : escape_xml(page.repro.summary);
    }
    return fmt::format("<a href=\"#event={0}\">event {0}, {1}</a>: {2}", broken->event,
                       seconds_text(broken->time_ns), escape_xml(broken->text));
}

std::string needed_faults(const Diagnosis& diagnosis) {
    if (!diagnosis.needed) {
        return "";
    }
    std::istringstream lines{needed_text(*diagnosis.needed, "")};
    std::string line;
    std::getline(lines, line);
    std::string const out = fmt::format("<p><b>Faults</b>: {}</p>\n", escape_xml(line));
    std::vector<std::string> faults;
    while (std::getline(lines, line)) {
        faults.push_back(line);
    }
    return out + html_list(faults);
}

std::vector<FaultMark> fault_marks(const Timeline& timeline) {
    std::vector<FaultMark> marks;
    for (const Fault& fault : timeline.faults) {
        if (fault.effective && fault.event > 0) {
            marks.push_back({fault.kind + " " + fault.target, fault.time_ns,
                             fault.end_ns < 0 ? whole_run(timeline).to_ns : fault.end_ns});
        }
    }
    return marks;
}

/// The top of the page: the damage to clients, the first violated rule, and its cause.
std::string head(const RunPage& page) {
    const Repro& repro = page.repro;
    bool const failed = !repro.violated.empty();
    std::string headline = page.headline.empty() ? repro.scenario_name : page.headline;
    if (failed && page.is_harmless) {
        headline = fmt::format("{} broken, {}", repro.violated.front(), page.headline);
    }
    std::string out = fmt::format("<h1><span class=\"verdict {}\">{}</span> {}</h1>\n",
                                  repro.verdict == "pass" ? "good" : "bad",
                                  escape_xml(repro.verdict), escape_xml(headline));
    if (failed) {
        out += fmt::format("<p><b>First broken rule</b>, {}</p>\n", first_broken(page));
        out += fmt::format("<p><b>{} means</b>: {}</p>\n", escape_xml(repro.violated.front()),
                           escape_xml(sentence_of_rule(repro.violated.front())));
        out += html_exhibit(page.diagnosis.exhibit) + needed_faults(page.diagnosis);
        std::string const cause = cause_sentence(page.timeline, page.diagnosis);
        if (!cause.empty()) {
            std::string const lead =
                page.diagnosis.group
                    ? "<b>Before</b>"
                    : "<b>Why</b>: message " +
                          page.timeline.message_id(page.diagnosis.messages.front());
            out += fmt::format("<p>{}: {}</p>\n", lead, escape_xml(cause));
        }
        if (!page.diagnosis.mechanism.empty()) {
            out +=
                fmt::format("<p><b>Mechanism</b> {}</p>\n", escape_xml(page.diagnosis.mechanism));
        }
        if (!page.diagnosis.circumstances.empty()) {
            out += fmt::format("<p><b>Circumstances</b>: {}</p>\n",
                               escape_xml(page.diagnosis.circumstances));
        }
    } else if (!repro.summary.empty()) {
        out += fmt::format("<p>{}</p>\n", escape_xml(repro.summary));
    }
    for (const std::string& excuse : page.excuses) {
        out += fmt::format("<p>{}</p>\n", escape_xml(excuse));
    }
    return out;
}

std::string identity(const Repro& repro) {
    std::string violated;
    for (const std::string& rule : repro.violated) {
        violated += (violated.empty() ? "" : ", ") + rule;
    }
    return html_table({"scenario", "seed", "violated", "signature", "virtual time", "events",
                       "trace hash", "source"},
                      {{repro.scenario_name, fmt::format("{:#x}", repro.seed), violated,
                        repro.signature, seconds_text(repro.virtual_ns),
                        fmt::format("{}", repro.events), fmt::format("{:016x}", repro.trace_hash),
                        repro.source + (repro.dirty ? " with local changes" : "")}});
}

std::string picture(const RunPage& page, bool failed) {
    PictureFocus focus;
    focus.event = page.diagnosis.event;
    focus.opens_at = page.diagnosis.needed ? page.diagnosis.needed->last_event : 0;
    if (page.diagnosis.exhibit.kind == Exhibit::Kind::answer) {
        focus.request = page.diagnosis.exhibit.rows.front().back();
    }
    focus.program = program_call();
    focus.subject = page.subject;
    if (!page.diagnosis.messages.empty() && !page.diagnosis.bystanders && focus.opens_at == 0) {
        focus.message = page.diagnosis.messages.front();
    }
    std::string const still =
        run_chart(page.timeline, failed ? close_up(page) : whole_run(page.timeline));
    return run_picture(page.timeline, focus, still) +
           "<p class=\"soft\">Arrows: messages, in the colour of their term; dashed: votes; with a "
           "red cross: never arrived. Squares: disk writes; filled: synced. Pink line: the life of "
           "the message. Red line: a broken rule. Red cross on a lane: the rule was broken there, "
           "or the message was lost there. Arrow keys step, F shows the failure, + and - "
           "zoom." +
           (page.timeline.group_clients.empty()
                ? ""
                : " Below the brokers, each member of a group has a lane, in the colour of its "
                  "generation and thick while it owns the partition. Circles: joins. Diamonds: "
                  "commits; hollow: unknown outcome; red: refused. Red cross: a crash.") +
           "</p>\n";
}

std::string commands(const RunPage& page) {
    std::string out =
        html_command(fmt::format("repeat the run; the same run has the trace hash {:016x}",
                                 page.repro.trace_hash),
                     fmt::format("{} replay {} --log short", program_call(), page.subject));
    if (page.repro.verdict == "fail") {  // only a failed run can be explained or shrunk
        out +=
            html_command(page.diagnosis.messages.empty() ? "describe what happened"
                                                         : "describe what happened to the message",
                         fmt::format("{} explain {}", program_call(), page.subject));
        out += html_command("find the smallest scenario with this failure",
                            fmt::format("{} shrink {}", program_call(), page.subject));
    }
    return out;
}

}  // namespace

std::string run_page(const RunPage& page) {
    const Repro& repro = page.repro;
    bool const failed = !repro.violated.empty();
    std::string body = head(page);
    body += html_section("The run, event by event", picture(page, failed));
    if (page.futures != nullptr) {
        body += html_section(
            "When it became inevitable",
            fmt::format("<p>{}. How often does that happen if everything after an event is drawn "
                        "anew?</p>\n{}<p>{}.</p>\n",
                        escape_xml(page.futures->failure), futures_chart(*page.futures),
                        escape_xml(futures_sentence(*page.futures))) +
                (page.futures->deciding_lines.empty() ? ""
                                                      : html_text(page.futures->deciding_lines)));
    }
    if (!page.story.empty()) {
        body += html_section("What happened", html_text(page.story));
    }
    if (!page.suspects.empty()) {
        body += html_section("Where the bug may be", html_text(page.suspects));
    }
    std::string whole = run_chart(page.timeline, whole_run(page.timeline));
    for (std::uint32_t i = 0; i < page.timeline.partitions.size(); ++i) {
        whole += commit_chart(page.timeline, i, whole_run(page.timeline));
    }
    body += html_section(
        "The whole run",
        "<p class=\"soft\">Blue: leads a partition; pale: serves; hollow: has no replica; yellow: "
        "recovers; dashed: down. Orange: an active fault, dashed if without effect. Red lines: "
        "violated rules. Point at anything to see what it is.</p>\n" +
            whole);
    body += client_section(page.rates, page.ack_gap, fault_marks(page.timeline));
    if (failed && page.diagnosis.exhibit.kind != Exhibit::Kind::replicas) {
        body += html_section("Logs at their last commit before the failure",
                             ends_at(page.timeline, page.diagnosis.event));
    }
    body += html_section("Faults", faults_of(repro));
    body += html_section("Identity", identity(repro));
    body += html_section("Commands", commands(page));
    LaneFilter filter;
    if (!page.diagnosis.messages.empty()) {
        filter.messages = {page.diagnosis.messages.front()};
    }
    std::string lanes = lanes_text(page.timeline, filter);
    if (lanes.size() > lanes_bytes_max) {
        lanes.resize(lanes.rfind('\n', lanes_bytes_max) + 1);
        lanes += "(truncated here: replay --log short prints everything)\n";
    }
    body += html_section("Every state change", html_text(lanes), true);
    body += html_section("Figures", html_text(page.figures), true);
    body += html_section("The scenario as it ran", html_text(repro.scenario_json), true);
    return html_page(fmt::format("{} {} {:#x}", repro.verdict, repro.scenario_name, repro.seed),
                     body, picture_style());
}

}  // namespace brokersim::reports
