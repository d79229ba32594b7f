// The page from top to bottom: what was lost and why, picture, story, drawings, faults, commands.
#include "reports/pages/run_page.h"

#include "files/installation.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/pages/charts.h"
#include "reports/pages/run_picture.h"
#include "reports/terms/rules.h"

#include <fmt/format.h>

namespace brokersim::reports {
namespace {

/// The life of the affected message, or else the failure, with a margin.
ChartView close_up(const RunPage& page) {
    constexpr std::int64_t margin_ns = 300'000'000;
    ChartView view{page.diagnosis.time_ns, page.diagnosis.time_ns};
    if (!page.diagnosis.messages.empty()) {
        view.message = page.diagnosis.messages.front();
    }
    for (const Moment& moment : page.timeline.moments) {
        if (view.message && moment.has(*view.message)) {
            view.from_ns = std::min(view.from_ns, moment.time_ns);
            view.to_ns = std::max(view.to_ns, moment.time_ns);
        }
    }
    view.from_ns = std::max<std::int64_t>(view.from_ns - margin_ns, 0);
    view.to_ns = std::min(view.to_ns + margin_ns, page.timeline.end_ns());
    return view;
}

/// The top of the page: the damage to clients, the first violated rule, and its cause.
void write_head(Document& document, const RunPage& page) {
    const Repro& repro = page.repro;
    std::string const rule = repro.violated.empty() ? "" : repro.violated.front();
    document.title(repro.verdict == "pass" ? Document::Tone::good : Document::Tone::bad,
                   repro.verdict,
                   !rule.empty() && page.is_harmless ? rule + " broken, " + page.headline
                   : page.headline.empty()           ? repro.scenario_name
                                                     : page.headline);
    if (!page.campaign.empty()) {
        document.paragraph({{Piece::Style::link, "Back to its campaign", page.campaign}});
    }
    if (const Moment* const broken = page.timeline.first(Change::violation)) {
        document.fact(
            "First broken rule,",
            {{Piece::Style::link,
              fmt::format("event {}, {}", broken->event, page.timeline.time_text(broken->time_ns)),
              fmt::format("#event={}", broken->event)},
             ": " + page.timeline.texts[broken->item]});
    } else if (!repro.summary.empty()) {
        document.paragraph({repro.summary});
    }
    if (!rule.empty()) {
        document.fact(rule + " means:", {sentence_of_rule(rule)});
        document.exhibit(page.diagnosis.exhibit);
        write_cause(document, page.diagnosis);
    }
    for (const std::string& excuse : page.excuses) {
        document.paragraph({excuse});
    }
}

void write_picture(Document& document, const RunPage& page) {
    const Diagnosis& diagnosis = page.diagnosis;
    PictureFocus focus{.event = diagnosis.event,
                       .program = program_call(),
                       .subject = page.subject,
                       .opens_at = diagnosis.needed ? diagnosis.needed->last_event : 0,
                       .partition = diagnosis.partition.value_or(0),
                       .causes = diagnosis.causes};
    if (!diagnosis.messages.empty() && !diagnosis.bystanders && focus.opens_at == 0 &&
        page.timeline.messages[diagnosis.messages.front()].partition == focus.partition) {
        focus.message = diagnosis.messages.front();
    }
    ChartView const still =
        page.repro.violated.empty() ? ChartView{0, page.timeline.end_ns()} : close_up(page);
    document.heading("The run, event by event");
    document.html(
        run_picture(page.timeline, focus, run_chart(page.timeline, still), page.states) +
        "<p class=\"soft\">Arrows: messages, in the colour of their term; dashed: votes; with a "
        "red cross: never arrived. Squares: disk writes; filled: synced. Pink line: the life of "
        "the message. Red line: a broken rule. Red cross on a lane: the rule was broken there, "
        "or the message was lost there. Arrow keys step, F shows the failure, C and shift-C step "
        "through its causes, + and - zoom." +
        (page.timeline.group_clients.empty()
             ? ""
             : " Below the brokers, each member of a group has a lane, in the colour of its "
               "generation and thick while it owns the partition. Circles: joins. Diamonds: "
               "commits; hollow: unknown outcome; red: refused. Red cross: a crash.") +
        "</p>\n");
}

void write_whole_run(Document& document, const RunPage& page) {
    const Timeline& timeline = page.timeline;
    document.heading("The whole run");
    document.html(
        "<p class=\"soft\">Blue: leads a partition; pale: serves; hollow: has no replica; yellow: "
        "recovers; dashed: down. Orange: an active fault, dashed if without effect. Red lines: "
        "violated rules. Point at anything to see what it is.</p>\n" +
        run_chart(timeline, {0, timeline.end_ns()}));
    for (std::uint32_t i = 0; i < timeline.partitions.size(); ++i) {
        document.html(commit_chart(timeline, i));
    }
    std::vector<FaultMark> marks;
    for (const Fault& fault : timeline.faults) {
        if (fault.effective) {
            marks.push_back({fault.kind + " " + fault.target, fault.time_ns,
                             fault.end_ns < 0 ? timeline.end_ns() : fault.end_ns});
        }
    }
    write_clients(document, page.rates, page.ack_gap, marks);
}

void write_identity(Document& document, const RunPage& page) {
    const Repro& repro = page.repro;
    Document::Rows faults;
    for (const Repro::FaultRow& fault : repro.faults) {
        faults.push_back({fault.id, fault.kind, fault.target, fault.fate});
    }
    document.heading(faults.empty() ? "No faults" : "Faults");
    document.table({"fault", "kind", "target", "result"}, faults);
    std::string const hash = fmt::format("{:016x}", repro.trace_hash);
    document.heading("Identity");
    document.table({"scenario", "seed", "violated", "signature", "virtual time", "events",
                    "trace hash", "source"},
                   {{repro.scenario_name, fmt::format("{:#x}", repro.seed),
                     fmt::to_string(fmt::join(repro.violated, ", ")), repro.signature,
                     seconds_text(repro.virtual_ns), std::to_string(repro.events), hash,
                     repro.source + (repro.dirty ? " with local changes" : "")}});
    auto const command = [&](const std::string& does, std::string_view verb,
                             std::string_view options = "") {
        document.command(does,
                         fmt::format("{} {} {}{}", program_call(), verb, page.subject, options));
    };
    document.heading("Commands");
    command("repeat the run; the same run has the trace hash " + hash, "replay", " --log short");
    if (repro.verdict == "fail") {  // only a failed run can be explained or shrunk
        command("describe what happened", "explain");
        command("find the smallest scenario with this failure", "shrink");
    }
}

std::string all_changes(const RunPage& page) {
    constexpr std::size_t bytes_max = 400'000;
    LaneFilter filter;
    if (!page.diagnosis.messages.empty()) {
        filter.messages = {page.diagnosis.messages.front()};
    }
    std::string const lanes = lanes_text(page.timeline, filter);
    return lanes.size() <= bytes_max
               ? lanes
               : lanes.substr(0, lanes.rfind('\n', bytes_max) + 1) +
                     "(truncated here: replay --log short prints everything)\n";
}

}  // namespace

std::string run_page(const RunPage& page) {
    const Repro& repro = page.repro;
    Document document{Document::Html{
        .name = fmt::format("{} {} {:#x}", repro.verdict, repro.scenario_name, repro.seed),
        .style = picture_style()}};
    write_head(document, page);
    write_picture(document, page);
    if (const FutureCurve* const futures = page.futures) {
        document.heading("When it became inevitable");
        document.paragraph(
            {futures->failure +
             ". How often does that happen if everything after an event is drawn anew?"});
        document.html(futures_chart(*futures));
        document.paragraph({futures_sentence(*futures) + "."});
        if (!futures->deciding_lines.empty()) {
            document.code("", futures->deciding_lines);
        }
    }
    for (const auto& [heading, text] :
         {std::pair{"What happened", page.story}, {"Where the bug may be", page.suspects}}) {
        if (!text.empty()) {
            document.heading(heading);
            document.code("", text);
        }
    }
    write_whole_run(document, page);
    write_identity(document, page);
    for (const auto& [caption, text] : {std::pair{"Every state change", all_changes(page)},
                                        {"Figures", page.figures},
                                        {"The scenario as it ran", repro.scenario_json}}) {
        document.begin_fold(caption);
        document.code("", text);
        document.end_fold();
    }
    return document.finish();
}

}  // namespace brokersim::reports
