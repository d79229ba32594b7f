// Selects the steps of a group that matter for one event, and puts them into words.
#include "reports/diagnosis/group_explanation.h"

#include "broker_core/base/append_text.h"
#include "reports/check.h"
#include "reports/diagnosis/ladder.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace brokersim::reports {
namespace {

/// How many rows a story has before and after its event, apart from those that it cites.
struct Span {
    std::size_t before;
    std::size_t after;
};
constexpr Span failure_span{20, 4};
constexpr Span note_span{6, 8};

std::string parts_text(const Timeline& timeline, const GroupStep& step,
                       std::optional<std::uint32_t> only) {
    constexpr std::size_t listed_max = 4;
    std::vector<std::string> texts;
    bool const has_records = step.kind == OpKind::poll || step.kind == OpKind::handle;
    bool const lists_keys = step.kind == OpKind::assign || step.kind == OpKind::subscribe;
    for (const GroupStep::Part& part : step.parts) {
        const std::string& label = timeline.partitions[part.partition].label;
        if (texts.size() == listed_max) {
            texts.push_back(fmt::format("and {} more", step.parts.size() - listed_max));
            break;
        }
        if (lists_keys) {
            texts.push_back(label);
        } else if (only.value_or(part.partition) == part.partition) {
            texts.push_back(part.first < 0 ? label + " has none"
                            : !has_records ? fmt::format("{} at {}", label, part.first)
                            : part.first == part.last
                                ? fmt::format("{} offset {}", label, part.first)
                                : fmt::format("{} offsets {} to {}", label, part.first, part.last));
        }
    }
    return texts.empty() ? "nothing" : fmt::format("{}", fmt::join(texts, ", "));
}

/// only: leaves out the offsets of other partitions.
std::string step_words(const Timeline& timeline, const GroupStep& step,
                       std::optional<std::uint32_t> only) {
    constexpr std::array<std::string_view, 4> outcomes{"sent", "acknowledged", "refused",
                                                       "of unknown outcome"};
    std::string_view const outcome = outcomes[static_cast<std::size_t>(step.type)];
    std::string const parts = parts_text(timeline, step, only);
    std::string const generation =
        step.generation < 0 ? "" : fmt::format(" in generation {}", step.generation);
    bool const is_ok = step.type == OpType::ok;
    if (step.kind == OpKind::commit) {
        return fmt::format("commit {}{}: {}", outcome, generation, parts);
    }
    if (step.kind == OpKind::join) {
        return is_ok ? fmt::format("joins generation {}", step.generation)
                     : fmt::format("JoinGroup {}", outcome);
    }
    if (step.kind == OpKind::committed) {
        return is_ok ? "OffsetFetch answered: " + parts : fmt::format("OffsetFetch {}", outcome);
    }
    if (step.kind == OpKind::reset) {
        return fmt::format("resets to {}: {}", step.to_latest ? "latest" : "earliest", parts);
    }
    return step.kind == OpKind::subscribe ? "subscribes to " + parts
           : step.kind == OpKind::assign  ? "owns " + parts + generation
           : step.kind == OpKind::poll    ? "receives " + parts
           : step.kind == OpKind::handle  ? "has handled " + parts
           : step.kind == OpKind::leave   ? (is_ok ? "closes" : "crashes")
                                          : fmt::format("deletion of the group {}", outcome);
}

struct Row {
    std::uint64_t event;
    std::int64_t time_ns;  // from the start of the run phase
    std::string who;
    std::string what;
    bool is_cited = false;
    bool is_commit = false;  // an acknowledged one
};

void append_row(std::string& text, const Row& row) {
    broker::append_text(text, "{} {:>8}  {:>12}  {:<15} {}\n", row.is_cited ? '>' : ' ', row.event,
                        seconds_text(row.time_ns), row.who, row.what);
}

Row row_of(const Timeline& timeline, const GroupStep& step, std::optional<std::uint32_t> only) {
    return {step.event,
            step.time_ns - timeline.origin_ns,
            timeline.group_clients[step.client].name,
            step_words(timeline, step, only),
            false,
            step.kind == OpKind::commit && step.type == OpType::ok};
}

bool is_of(const Timeline& timeline, const GroupStep& step, const GroupFocus& focus) {
    bool const is_elsewhere = focus.partition && !step.parts.empty() &&
                              step.kind != OpKind::assign && !step.concerns(*focus.partition);
    return timeline.group_clients[step.client].group == focus.group && !is_elsewhere;
}

bool is_coordinator_change(const Timeline& timeline, const Moment& moment) {
    return (moment.change == Change::became_leader || moment.change == Change::stepped_down) &&
           timeline.partitions[moment.partition].label.starts_with("__consumer_offsets/");
}

/// Whether the fault took effect on the coordinator, on the group or on the whole cluster.
bool touches(const Fault& fault, const std::string& group, std::uint32_t coordinator) {
    if (fault.target.starts_with("member")) {
        return fault.effective && (fault.target.find("(" + group + "/") != std::string::npos ||
                                   fault.target.ends_with("(" + group + ")"));
    }
    return fault.effective && (fault.nodes.empty() || fault.kind == "partition" ||
                               std::ranges::count(fault.nodes, coordinator) > 0);
}

/// The changes of coordinator, the ends of its processes, faults and broken rules.
std::vector<Row> cluster_rows(const Timeline& timeline, const std::string& group) {
    std::vector<Row> rows;
    std::uint32_t coordinator = 0;
    for (const Moment& moment : timeline.moments) {
        if (!is_told(moment.change)) {
            continue;
        }
        Row row{moment.event, moment.time_ns - timeline.origin_ns,
                timeline.place_of({.node = moment.node}), ""};
        if (is_coordinator_change(timeline, moment)) {
            bool const leads = moment.change == Change::became_leader;
            coordinator = leads ? moment.node : coordinator;
            row.what = leads ? fmt::format("becomes the coordinator in term {}", moment.term)
                             : "is no longer the coordinator";
        } else if (ends_life(moment.change) && moment.node == coordinator) {
            row.what =
                moment.change == Change::stopped ? "the coordinator stops" : "the coordinator dies";
            coordinator = 0;
        } else if (moment.change == Change::fault_began &&
                   touches(timeline.faults[moment.item], group, coordinator)) {
            const Fault& fault = timeline.faults[moment.item];
            row.who = "";
            row.what = fmt::format("FAULT {} ({}) begins{}{}", fault.id, fault.kind,
                                   fault.target.empty() ? "" : " on ", fault.target);
        } else if (moment.change == Change::violation) {
            std::string const words = timeline.words_of(moment);
            row.what = words.substr(0, words.find(':'));
        }
        if (!row.what.empty()) {
            rows.push_back(std::move(row));
        }
    }
    return rows;
}

/// The last step before the focus that a correct coordinator must honour: an acknowledged commit or
/// deletion if the failure is about an offset, else an assignment.
const GroupStep* step_at_stake(const Timeline& timeline, const GroupFocus& focus) {
    const GroupStep* last = nullptr;
    for (const GroupStep& step : timeline.group_steps) {
        bool const is_binding =
            focus.is_about_offsets
                ? step.kind == OpKind::commit || step.kind == OpKind::delete_group
                : step.kind == OpKind::assign && !step.parts.empty();
        if (step.event < focus.event && step.type == OpType::ok && is_binding &&
            is_of(timeline, step, focus)) {
            last = &step;
        }
    }
    return last;
}

/// The routine steps that the story needs: those that the focus cites, the step at stake, the
/// requests in flight, and each member's last poll and handling before a rebalance or its end.
std::set<std::uint32_t> needed_ops(const Timeline& timeline, const GroupFocus& focus) {
    std::set<std::uint32_t> needed{focus.ops.begin(), focus.ops.end()};
    if (const GroupStep* const at_stake = step_at_stake(timeline, focus)) {
        needed.insert(at_stake->op);
    }
    std::map<std::pair<std::uint32_t, OpKind>, std::uint32_t> open;
    std::map<std::pair<std::uint32_t, OpKind>, std::uint32_t> progress;
    for (const GroupStep& step : timeline.group_steps) {
        if (step.event <= focus.event && step.type == OpType::invoke) {
            open[{step.client, step.kind}] = step.op;
        } else if (step.event <= focus.event) {
            open.erase({step.client, step.kind});
        }
        if (!is_of(timeline, step, focus)) {
            continue;
        }
        if (step.kind == OpKind::poll || step.kind == OpKind::handle) {
            progress[{step.client, step.kind}] = step.op;
        } else if (focus.partition && (step.kind == OpKind::leave || step.kind == OpKind::assign)) {
            for (OpKind const kind : {OpKind::poll, OpKind::handle}) {
                if (auto const last = progress.extract({step.client, kind})) {
                    needed.insert(last.mapped());
                }
            }
        }
    }
    for (const auto& [request, op] : open) {
        needed.insert(op);
    }
    return needed;
}

/// Keeps only the last of the commits that follow each other, and those that are cited.
std::vector<Row> without_replaced_commits(std::vector<Row> rows) {
    std::vector<Row> kept;
    for (Row& row : rows) {
        if (row.is_commit && !kept.empty() && kept.back().is_commit && !kept.back().is_cited) {
            kept.pop_back();
        }
        kept.push_back(std::move(row));
    }
    return kept;
}

std::string story_text(const Timeline& timeline, const GroupFocus& focus, Span span) {
    std::set<std::uint32_t> const needed = needed_ops(timeline, focus);
    const GroupStep* const at_stake = step_at_stake(timeline, focus);
    std::vector<Row> rows;
    for (const GroupStep& step : timeline.group_steps) {
        if (is_of(timeline, step, focus) && (!step.is_routine || needed.contains(step.op))) {
            rows.push_back(row_of(timeline, step, focus.partition));
            rows.back().is_cited =
                focus.ops.empty() ? &step == at_stake : std::ranges::count(focus.ops, step.op) > 0;
        }
    }
    std::ranges::move(cluster_rows(timeline, focus.group), std::back_inserter(rows));
    std::ranges::stable_sort(rows, {}, &Row::event);
    rows = without_replaced_commits(std::move(rows));
    auto const next = static_cast<std::size_t>(
        std::ranges::upper_bound(rows, focus.event, {}, &Row::event) - rows.begin());
    std::string text =
        fmt::format("group {}{}\n", focus.group,
                    focus.partition ? " and " + timeline.partitions[*focus.partition].label : "");
    broker::append_text(text, "  {:>8}  {:>12}  {:<15} {}\n", "event", "time", "who", "what");
    std::size_t omitted = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if ((i + span.before < next || i >= next + span.after) && !rows[i].is_cited) {
            ++omitted;
            continue;
        }
        if (std::size_t const count = std::exchange(omitted, 0); count > 0) {
            broker::append_text(text, "  ({} {} omitted)\n", count, count == 1 ? "step" : "steps");
        }
        append_row(text, rows[i]);
    }
    return text;
}

/// Adds the poll that shows the consequence of a note: the next one that begins beyond its first
/// record, or that returns it again. A zombie's successor may have got the record before.
void cite_consequence(const Timeline& timeline, const Finding& note, GroupFocus& focus) {
    std::int64_t const first = note.field("first")->values.front().number;
    bool const is_repeated = code_name(note.code).starts_with("REPEATED");
    auto const shows = [&](const GroupStep::Part& part) {
        return part.partition == focus.partition &&
               (is_repeated ? part.first <= first && first <= part.last : part.first > first);
    };
    std::uint32_t const cause = focus.ops.front();
    std::uint32_t const culprit =
        std::ranges::lower_bound(timeline.group_steps, cause, {}, &GroupStep::op)->client;
    auto const found = std::ranges::find_if(timeline.group_steps, [&](const GroupStep& step) {
        bool const is_successor = note.code == Code::repeated_by_zombie && step.client != culprit;
        return (step.op > cause || is_successor) && step.kind == OpKind::poll &&
               (is_repeated || !step.is_routine) && is_of(timeline, step, focus) &&
               std::ranges::any_of(step.parts, shows);
    });
    if (found != timeline.group_steps.end()) {
        focus.ops.push_back(found->op);
    }
}

}  // namespace

std::string step_text(const Timeline& timeline, const GroupStep& step) {
    return step_words(timeline, step, std::nullopt);
}

std::optional<GroupFocus> focus_of(const Timeline& timeline, const Finding& finding) {
    const Field* const group = finding.field("group");
    if (group == nullptr) {
        return std::nullopt;
    }
    GroupFocus focus{.group = group->values.front().text,
                     .partition = timeline.partition_in(finding.field("key")->values.front().text),
                     .is_about_offsets = finding.field("generation") == nullptr};
    for (std::string_view const name : {"op", "acknowledged", "other_op", "newer_op"}) {
        if (const Field* const field = finding.field(name)) {
            focus.ops.push_back(static_cast<std::uint32_t>(field->values.front().number));
        }
    }
    auto const step =
        focus.ops.empty()
            ? timeline.group_steps.end()
            : std::ranges::lower_bound(timeline.group_steps, focus.ops.front(), {}, &GroupStep::op);
    if (step != timeline.group_steps.end()) {
        focus.event = step->event;
        focus.time_ns = step->time_ns;
    }
    return focus;
}

std::optional<GroupFocus> focus_of(const Timeline& timeline, const Failure& failure,
                                   const Judgement& judgement) {
    if (!judgement.anomalies.empty() &&
        code_name(judgement.anomalies.front().code) == failure.violated) {
        return focus_of(timeline, judgement.anomalies.front());
    }
    bool const is_group_rule = failure.violated.size() == 2 && failure.violated.front() == 'G';
    if (!is_group_rule || timeline.group_clients.empty()) {
        return std::nullopt;
    }
    // A rule names its group and partition only in its text.
    std::string_view named;  // the longest name, since one may contain another
    for (const GroupClient& client : timeline.group_clients) {
        if (client.group.size() > named.size() && failure.text.contains("group " + client.group)) {
            named = client.group;
        }
    }
    bool const is_stuck = failure.stuck_event > 0;
    return GroupFocus{
        .group = named.empty() ? timeline.group_clients.front().group : std::string{named},
        .partition = timeline.partition_in(failure.text),
        .event = is_stuck ? failure.stuck_event : failure.event,
        .time_ns = is_stuck ? failure.stuck_ns : failure.time_ns,
        .is_about_offsets = failure.violated == "G3"};
}

std::string group_background(const Timeline& timeline, const GroupFocus& focus) {
    const GroupStep* const step = step_at_stake(timeline, focus);
    if (step == nullptr) {
        return "";
    }
    std::uint32_t before = 0;
    std::vector<const Moment*> since;
    for (const Moment& moment : timeline.moments) {
        if (moment.change == Change::became_leader && is_coordinator_change(timeline, moment)) {
            if (moment.event <= step->event) {
                before = moment.node;
            } else if (moment.event <= focus.event) {
                since.push_back(&moment);
            }
        }
    }
    return fmt::format(
        "the last {} was at event {} ({}: {}); {}",
        focus.is_about_offsets ? "acknowledged write" : "assignment", step->event,
        timeline.group_clients[step->client].name, step_words(timeline, *step, focus.partition),
        since.empty() ? fmt::format("n{} has been the coordinator since then", before)
                      : fmt::format("n{} was the coordinator, and n{} took over at event {}",
                                    before, since.back()->node, since.back()->event));
}

std::string group_story(const Timeline& timeline, const GroupFocus& focus) {
    return story_text(timeline, focus, failure_span);
}

std::string application_stories(const Timeline& timeline, const Judgement& judgement) {
    std::string text;
    for (Code const code : note_codes) {
        judgement.for_each(
            code,
            [&](const Finding& note) {
                std::optional<GroupFocus> focus = focus_of(timeline, note);
                if (focus && !focus->ops.empty()) {
                    cite_consequence(timeline, note, *focus);
                    broker::append_text(text, "\n{} {}: {}\n{}", code_name(code),
                                        judgement.count(code), in_words(note),
                                        story_text(timeline, *focus, note_span));
                }
            },
            1);
    }
    return text;
}

std::string deliveries_text(const Timeline& timeline, std::uint32_t message) {
    Ladder const ladder{timeline, message};
    auto const ack = std::ranges::find_if(ladder.all, [](auto& rung) { return rung.offset >= 0; });
    if (ack == ladder.all.end()) {
        return "";
    }
    struct Deliveries {
        std::string rows;
        int handled = 0;
        bool is_committed = false;
    };
    std::map<std::string, Deliveries> by_group;
    for (const GroupStep& step : timeline.group_steps) {
        Deliveries& group = by_group[timeline.group_clients[step.client].group];
        auto const part =
            std::ranges::find(step.parts, ack->partition, &GroupStep::Part::partition);
        if (part == step.parts.end() || step.type != OpType::ok) {
            continue;
        }
        bool const has_it = (step.kind == OpKind::poll || step.kind == OpKind::handle) &&
                            part->first <= ack->offset && ack->offset <= part->last;
        bool const moves = step.kind == OpKind::commit || step.kind == OpKind::reset;
        bool const is_beyond = part->first > ack->offset;
        if (has_it || (moves && std::exchange(group.is_committed, is_beyond) != is_beyond)) {
            append_row(group.rows, row_of(timeline, step, ack->partition));
            group.handled += step.kind == OpKind::handle ? 1 : 0;
        }
    }
    std::string text;
    for (const auto& [name, group] : by_group) {
        broker::append_text(text, "group {} handled offset {} {}\n{}", name, ack->offset,
                            group.handled == 0   ? "never"
                            : group.handled == 1 ? "once"
                                                 : fmt::format("{} times", group.handled),
                            group.rows);
    }
    return text;
}

}  // namespace brokersim::reports
