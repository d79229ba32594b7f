// Keeps the latest step of each node for each kind of line and change, and ranks those steps.
#include "sim/inspect/causes.h"

#include "broker_core/base/hash.h"
#include "reports/diagnosis/ladder.h"
#include "sim/inspect/step_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <ranges>

namespace brokersim {
namespace {

constexpr std::size_t recent_max = 5000;  // steps among which the triggers are found
constexpr std::size_t triggers_max = 4;
constexpr std::size_t writers_max = 8;
constexpr std::size_t overdue_max = 2;
constexpr std::size_t lines_max =
    4;  // that a cause shows, and as many changes; the failing step twice that

/// A word tells states apart, as "probing" does. A number, a time or a list does not.
std::uint64_t kind_of(const StateTree::Change& change) {
    bool const is_word = change.after.find_first_of("0123456789") == std::string::npos;
    return broker::fold64(change.field->kind + std::to_underlying(change.kind),
                          is_word ? broker::hash_text(change.after) : 0);
}

/// The class whose code has most likely changed the field.
std::string owner_text(const StateTree::Field& field) {
    const StateTree::Field* owner = field.parent;
    while (owner != nullptr && (owner->type.empty() || owner->type.contains('<'))) {
        owner = owner->parent;
    }
    return owner == nullptr ? "" : fmt::format("  ({})", owner->type);
}

std::string shortened(std::string text) {
    constexpr std::size_t length_max = 240;
    return text.size() <= length_max ? text : text.substr(0, text.rfind(' ', length_max)) + " ..";
}

}  // namespace

CauseFinder::CauseFinder(const reports::Timeline& timeline, const reports::Diagnosis& diagnosis,
                         std::uint64_t failing_event)
    : failing_event_{failing_event},
      origin_ns_{timeline.origin_ns},
      node_{diagnosis.node},
      is_about_groups_{diagnosis.group || !diagnosis.partition ||
                       diagnosis.partition == timeline.offsets_partition()} {
    for (std::uint32_t id = 0; id < timeline.partitions.size(); ++id) {
        bool const is_subject = diagnosis.group ? id == timeline.offsets_partition()
                                                : diagnosis.partition.value_or(id) == id;
        (is_subject ? subjects_ : others_).insert(timeline.partitions[id].label);
    }
    if (!diagnosis.messages.empty() && !diagnosis.bystanders) {
        reports::Ladder const ladder{timeline, diagnosis.messages.front()};
        for (const reports::Rungs& copy : ladder.copies | std::views::take(2)) {
            stations_.insert(copy.front().event);
        }
        for (const reports::Rung& loss : ladder.losses() | std::views::take(2)) {
            stations_.insert(loss.event);
        }
    }
    for (const reports::Fault& fault : timeline.faults) {
        if (diagnosis.needed ? std::ranges::contains(diagnosis.needed->ids, fault.id)
                             : fault.effective) {
            faults_.insert(fault.event);
        }
    }
    if (const reports::Moment* const run = timeline.first(reports::Change::phase)) {
        warm_up_ends_ = run->event;
    }
}

CauseFinder::Place CauseFinder::place_of(const Step::Line& line) const {
    // A line of one partition has it among its first words.
    for (auto const word : std::views::split(line.text, ' ') | std::views::take(3)) {
        if (subjects_.contains(std::string_view{word})) {
            return Place::subject;
        }
        if (others_.contains(std::string_view{word})) {
            return Place::elsewhere;
        }
    }
    return Place::neutral;
}

CauseFinder::Place CauseFinder::place_of(const StateTree::Field& field) const {
    for (const StateTree::Field* at = &field; at->parent != nullptr; at = at->parent) {
        if (at->parent == field.part && (at->name == "group_log" || at->name == "groups")) {
            return is_about_groups_ ? Place::subject : Place::elsewhere;
        }
        if (at == field.part || (at->parent == field.part && field.part->name == "disk")) {
            if (subjects_.contains(at->name)) {
                return Place::subject;
            }
            if (others_.contains(at->name) || at->name == "files") {
                return Place::elsewhere;
            }
        }
    }
    return Place::neutral;
}

void CauseFinder::add(Step&& step) {
    if (step.event > failing_event_) {
        return;
    }
    auto const marked = std::make_shared<Marked>(std::move(step));
    auto const consider = [&](Place place, const Mark& mark) {
        marked->is_on_subject = marked->is_on_subject || place == Place::subject;
        if (place != Place::elsewhere) {
            marked->marks.push_back(mark);
        }
    };
    for (const Step::Line& line : marked->step.lines) {
        if (!line.source.empty()) {
            consider(place_of(line), {broker::hash_text(line.source), &line, nullptr});
        } else if (line.is_fault && faults_.contains(marked->step.event)) {
            consider(Place::neutral,
                     {broker::hash_text(line.text.substr(line.text.find('('))), &line, nullptr});
        }
    }
    for (const StateTree::Change& change : marked->step.changes) {
        track_hold(marked, change);
        if (!change.is_implied && !change.is_void()) {
            consider(place_of(*change.field), {kind_of(change), nullptr, &change});
        }
    }
    for (const Mark& mark : marked->marks) {
        if (Shared& latest = latest_[{mark.kind, marked->step.nodes}]; latest != marked) {
            latest = marked;
            ++counts_[mark.kind];
        }
    }
    if (stations_.contains(marked->step.event)) {
        kept_.push_back(marked);
    }
    recent_.push_back(marked);
    if (recent_.size() > recent_max) {
        recent_.pop_front();
    }
}

void CauseFinder::track_hold(const Shared& writer, const StateTree::Change& change) {
    held_.resize(std::max<std::size_t>(held_.size(), change.field->id + 1));
    bool const is_set = !change.after.empty() && !StateTree::is_zero(change.after);
    Held const before =
        std::exchange(held_[change.field->id], is_set ? Held{writer, &change} : Held{});
    if (before.writer != nullptr && !change.is_implied) {
        Holds& holds = holds_[change.field->kind];
        holds.cleared += is_set ? 0 : 1;
        holds.longest_ns =
            std::max(holds.longest_ns, writer->step.time_ns - before.writer->step.time_ns);
    }
}

std::vector<CauseFinder::Held> CauseFinder::overdue() const {
    constexpr std::uint64_t cleared_min = 3;
    constexpr double factor_min = 10;
    std::multimap<double, Held, std::greater<>> by_factor;
    std::map<std::uint64_t, std::size_t> by_kind;
    for (const Held& held : held_) {
        auto const holds = held.writer ? holds_.find(held.change->field->kind) : holds_.end();
        if (holds == holds_.end() || holds->second.cleared < cleared_min) {
            continue;
        }
        double const factor =
            static_cast<double>(recent_.back()->step.time_ns - held.writer->step.time_ns) /
            static_cast<double>(holds->second.longest_ns + 1);
        if (factor >= factor_min) {
            by_factor.emplace(factor, held);
            ++by_kind[holds->first];
        }
    }
    // What stays in many places is a normal state.
    std::erase_if(by_factor, [&](const auto& one) {
        const StateTree::Field& field = *one.second.change->field;
        return by_kind[field.kind] > overdue_max || place_of(field) == Place::elsewhere ||
               one.second.writer->step.event <= warm_up_ends_;
    });
    return by_factor | std::views::values | std::views::take(overdue_max) |
           std::ranges::to<std::vector>();
}

std::vector<CauseFinder::Shared> CauseFinder::triggers() const {
    std::vector<Shared> found;
    for (std::uint64_t event = failing_event_; found.size() < triggers_max;) {
        auto const at = std::ranges::lower_bound(recent_, event, {},
                                                 [](const Shared& one) { return one->step.event; });
        if (at == recent_.end() || (*at)->step.event != event ||
            (event != failing_event_ && (*at)->step.nodes == 0)) {
            break;
        }
        found.push_back(*at);
        // A timer or a phase is scheduled long before, by a step that had nothing to do with it.
        WorkKind const kind = (*at)->step.work.kind;
        if (kind != WorkKind::datagram && kind != WorkKind::disk_done) {
            break;
        }
        event = (*at)->step.cause;
    }
    return found;
}

double CauseFinder::rarity(const Mark& mark) const {
    return (mark.line != nullptr ? 1.0 : 0.6) /
           std::sqrt(static_cast<double>(counts_.at(mark.kind)));
}

reports::CausalStep CauseFinder::cause_of(const Marked& marked,
                                          const std::vector<Held>& overdue) const {
    const Step& step = marked.step;
    reports::CausalStep cause{step.event, origin_ns_ + step.time_ns, step.title(), {}};
    std::vector<Mark> marks = marked.marks;
    std::ranges::stable_sort(marks, std::greater{},
                             [this](const Mark& one) { return rarity(one); });
    std::set<const void*> shown;
    std::set<std::uint64_t> kinds;
    std::array<std::size_t, 2> taken{};  // lines, changes
    for (const Mark& mark : marks) {
        if (kinds.insert(mark.kind).second &&
            taken[mark.line != nullptr ? 0 : 1]++ <
                lines_max * (step.event == failing_event_ ? 2 : 1)) {
            shown.insert(mark.line != nullptr ? static_cast<const void*>(mark.line) : mark.change);
        }
    }
    // Of the simulator's own lines, the first say what came, and the last what left.
    std::vector<const Step::Line*> plain;
    for (const Step::Line& line : step.lines) {
        if (line.source.empty() && place_of(line) != Place::elsewhere) {
            plain.push_back(&line);
        }
    }
    shown.insert_range(plain | std::views::take(2));
    shown.insert_range(plain | std::views::reverse | std::views::take(2));
    for (const Step::Line& line : step.lines) {
        if (shown.contains(&line)) {
            cause.details.push_back(shortened(line.text) + line_text({"", line.source}));
        }
    }
    for (const StateTree::Change& change : step.changes) {
        bool const is_overdue = std::ranges::contains(overdue, &change, &Held::change);
        if (is_overdue || shown.contains(&change)) {
            cause.details.push_back(shortened(change_text(change)) + owner_text(*change.field));
        }
        if (is_overdue) {
            const Holds& holds = holds_.at(change.field->kind);
            cause.details.push_back(
                fmt::format("^ it stays until the failure; {} such values were cleared within {}",
                            holds.cleared, reports::seconds_text(holds.longest_ns)));
        }
    }
    return cause;
}

std::vector<reports::CausalStep> CauseFinder::chain() const {
    std::map<std::uint64_t, Shared> chosen;  // by event
    std::set<std::uint64_t> told;            // kinds of marks
    auto const choose = [&](const Shared& one) {
        chosen.emplace(one->step.event, one);
        told.insert_range(one->marks | std::views::transform(&Mark::kind));
    };
    std::ranges::for_each(triggers(), choose);
    std::ranges::for_each(kept_, choose);
    std::vector<Held> const stays = overdue();
    std::ranges::for_each(stays, choose, &Held::writer);
    std::map<std::uint64_t, Shared, std::greater<>> writers;  // the newest first
    for (const Shared& one : latest_ | std::views::values) {
        writers.emplace(one->step.event, one);
    }
    for (std::size_t count = 0; count < writers_max; ++count) {
        std::pair<double, Shared> best;
        double age = 0;  // in writers
        for (const Shared& one : writers | std::views::values) {
            const Step& step = one->step;
            double rarest = 0;
            double sum = 0;
            for (const Mark& mark : one->marks) {
                if (latest_.at({mark.kind, step.nodes}) == one) {
                    double const value = rarity(mark) * (told.contains(mark.kind) ? 0.3 : 1);
                    rarest = std::max(rarest, value);
                    sum += value;
                }
            }
            bool const is_on_node = node_ == 0 || (step.nodes >> (node_ - 1) & 1U) != 0;
            double const weight = (rarest + std::min(sum, 3 * rarest) / 4) / (1 + age++ / 30) *
                                  (is_on_node ? 1 : 0.6) * (one->is_on_subject ? 1 : 0.5) *
                                  (step.event > warm_up_ends_ ? 1 : 0.3);
            if (weight > best.first && !chosen.contains(step.event)) {
                best = {weight, one};
            }
        }
        if (best.second != nullptr) {
            choose(best.second);
        }
    }
    std::vector<reports::CausalStep> causes;
    for (const Shared& one : chosen | std::views::values) {
        causes.push_back(cause_of(*one, stays));
    }
    return causes;
}

}  // namespace brokersim
