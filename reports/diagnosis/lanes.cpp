// Prints the state of every broker, line by line.
#include "reports/diagnosis/lanes.h"

#include "reports/diagnosis/group_explanation.h"

#include <fmt/core.h>

#include <set>

namespace brokersim::reports {
namespace {

/// One broker after the moments so far.
struct Lane {
    bool is_up = false;
    bool serves = false;
    std::set<std::uint32_t> leads;                   // partitions
    std::map<char, std::set<std::uint32_t>> faults;  // the active ones, by their sign

    [[nodiscard]] bool has(char sign) const {
        return faults.contains(sign) && !faults.at(sign).empty();
    }
    [[nodiscard]] char state_sign() const {
        return !is_up           ? '#'
               : has('=')       ? '='
               : has('~')       ? '~'
               : !leads.empty() ? '/'
               : serves         ? '\\'
                                : '^';
    }
    [[nodiscard]] char fault_sign() const {
        char sign = ' ';
        for (char const kind : {'d', 'n', 'c'}) {
            sign = !has(kind) ? sign : sign == ' ' ? kind : '*';
        }
        return sign;
    }
};

/// A blank for a fault that the state of its broker shows, such as a crash.
char sign_of(const Fault& fault) {
    bool const has_own =
        fault.group == "disk" || fault.group == "network" || fault.group == "clock";
    return fault.kind == "pause" || fault.kind == "suspend" ? '='
           : fault.kind == "partition"                      ? '~'
           : has_own                                        ? fault.group.front()
                                                            : ' ';
}

/// Applies a change of state to the lanes, and returns its mark.
std::string_view follow(std::vector<Lane>& lanes, const Timeline& timeline, const Moment& moment) {
    Change const change = moment.change;
    if (change == Change::fault_began || change == Change::fault_ended) {
        const Fault& fault = timeline.faults[moment.item];
        for (std::uint32_t const node : fault.cut_off.empty() ? fault.nodes : fault.cut_off) {
            std::set<std::uint32_t>& active = lanes[node - 1].faults[sign_of(fault)];
            active.erase(moment.item);
            if (change == Change::fault_began && !fault.instant) {
                active.insert(moment.item);
            }
        }
        return "F";
    }
    if (change == Change::violation || moment.node == 0) {
        return change == Change::violation ? "X" : "";
    }
    Lane& lane = lanes[moment.node - 1];
    if (change >= Change::started && change <= Change::broke) {
        if (ends_life(change)) {
            lane.faults.erase('=');
        }
        lane = {.is_up = change == Change::started, .faults = std::move(lane.faults)};
        return lane.is_up ? "up" : change == Change::stopped ? "dn" : "!";
    }
    lane.serves = lane.serves || change == Change::serving;
    if (change == Change::became_leader) {
        lane.leads.insert(moment.partition);
    } else if (change == Change::stepped_down) {
        lane.leads.erase(moment.partition);
    }
    return change == Change::serving ? "ok" : change == Change::deleted ? "" : "el";
}

/// The words of a change of state, with the id of a fault and the name of a phase.
std::string note_of(const Timeline& timeline, const Moment& moment) {
    std::string const node = moment.node == 0 ? "" : fmt::format("n{}: ", moment.node);
    if (moment.change == Change::fault_began || moment.change == Change::fault_ended) {
        const Fault& fault = timeline.faults[moment.item];
        return fmt::format("{}fault {} ({}) {}", node, fault.id, fault.kind,
                           moment.change == Change::fault_began ? "begins" : "ends");
    }
    return moment.change == Change::phase ? "-- " + timeline.texts[moment.item]
                                          : node + timeline.words_of(moment);
}

}  // namespace

std::string lanes_text(const Timeline& timeline, const LaneFilter& filter) {
    constexpr const char* line = "{:>8}  {:>12}  {:<4} {:<{}}  {:>4}  {:<20} {}\n";
    std::uint32_t const width = std::max(5U, 2 * timeline.brokers + 1);
    std::string text = fmt::format(line, "event", "time", "ev", "lanes", width, "term",
                                   "commit/sync/append", "note");
    std::vector<Lane> lanes(timeline.brokers);
    for (const Moment& moment : timeline.moments) {
        auto const row = [&](std::string_view mark, std::string_view log, std::string_view note) {
            std::string states;
            std::string faults;
            for (const Lane& lane : lanes) {
                states += lane.state_sign();
                faults += lane.fault_sign();
            }
            text += fmt::format(line, moment.event, timeline.time_text(moment.time_ns), mark,
                                states + " " + faults, width,
                                moment.term == 0 ? "" : std::to_string(moment.term), log, note);
        };
        std::string_view const mark = is_told(moment.change) ? follow(lanes, timeline, moment) : "";
        if (moment.event < filter.from || moment.event > filter.to ||
            (filter.node != 0 && filter.node != moment.node)) {
            continue;
        }
        for (std::uint32_t const message : filter.messages) {
            if (moment.has(message)) {
                row(moment.change == Change::synced ? "$" : "msg",
                    moment.index == 0 ? "" : fmt::format("entry {}", moment.index),
                    fmt::format("{} {} {}", timeline.message_text(message), name_of(moment.change),
                                timeline.place_of(moment)));
            }
        }
        if (is_told(moment.change) && !filter.only_messages) {
            row(mark,
                mark == "el" || mark == "ok"
                    ? fmt::format("{}/{}/{}", moment.index, moment.synced, moment.last)
                    : "",
                note_of(timeline, moment));
        } else if (moment.change == Change::group && !filter.only_messages &&
                   !timeline.group_steps[moment.item].is_routine) {
            const GroupStep& step = timeline.group_steps[moment.item];
            row("grp", "",
                timeline.group_clients[step.client].name + ": " + step_text(timeline, step));
        }
    }
    return text;
}

}  // namespace brokersim::reports
