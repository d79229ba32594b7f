// Prints the state of every broker, line by line.
#include "reports/diagnosis/lanes.h"

#include "broker_core/base/append_text.h"
#include "reports/diagnosis/group_explanation.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>

namespace brokersim::reports {
namespace {

struct Lane {
    bool up = false;
    bool serving = false;
    std::uint32_t leads = 0;  // number of partitions that the broker leads
    std::uint32_t paused = 0;
    std::uint32_t cut = 0;
    // The numbers of active disk, network and clock faults, under which the broker keeps running.
    std::uint32_t disk = 0;
    std::uint32_t network = 0;
    std::uint32_t clock = 0;

    void begin(bool now_up) {
        up = now_up;
        serving = false;
        leads = 0;
    }

    /// The counter that tracks this kind of fault; nullptr if there is none, as for a crash, which
    /// the broker's state shows.
    std::uint32_t* count_of(const Fault& fault) {
        return fault.kind == "pause" || fault.kind == "suspend" ? &paused
               : fault.kind == "partition"                      ? &cut
               : fault.group == "disk"                          ? &disk
               : fault.group == "network"                       ? &network
               : fault.group == "clock"                         ? &clock
                                                                : nullptr;
    }

    [[nodiscard]] char fault_symbol() const {
        int const kinds = (disk > 0 ? 1 : 0) + (network > 0 ? 1 : 0) + (clock > 0 ? 1 : 0);
        return kinds > 1 ? '*' : disk > 0 ? 'd' : network > 0 ? 'n' : clock > 0 ? 'c' : ' ';
    }

    [[nodiscard]] char symbol() const {
        if (!up) {
            return '#';
        }
        if (paused > 0) {
            return '=';
        }
        if (cut > 0) {
            return '~';
        }
        if (leads > 0) {
            return '/';
        }
        return serving ? '\\' : '^';
    }
};

class Lanes {
public:
    Lanes(const Timeline& timeline, const LaneFilter& filter)
        : timeline_{timeline}, filter_{filter}, lanes_(timeline.brokers) {}

    std::string text() {
        text_ = fmt::format("{:>8}  {:>12}  {:<4} {:<{}}  {:>4}  {:<20} {}\n", "event", "time",
                            "ev", "lanes", width(), "term", "commit/sync/append", "note");
        for (const Moment& moment : timeline_.moments) {
            steps_until(moment.event);
            on_moment(moment);
        }
        steps_until(std::numeric_limits<std::uint64_t>::max());
        return text_;
    }

private:
    [[nodiscard]] std::size_t width() const { return std::max(5U, 2 * timeline_.brokers + 1); }

    void row(std::uint64_t event, std::int64_t time_ns, std::string_view mark, std::uint64_t term,
             const std::string& triple, std::string_view note) {
        std::string lanes;
        std::string fault_symbols;
        for (const Lane& lane : lanes_) {
            lanes += lane.symbol();
            fault_symbols += lane.fault_symbol();
        }
        lanes += " " + fault_symbols;
        broker::append_text(text_, "{:>8}  {:>12}  {:<4} {:<{}}  {:>4}  {:<20} {}\n", event,
                            seconds_text(time_ns), mark, lanes, width(),
                            term == 0 ? "" : fmt::format("{}", term), triple, note);
    }

    [[nodiscard]] bool wanted(std::uint64_t event, std::uint32_t node) const {
        return event >= filter_.from && event <= filter_.to &&
               (filter_.node == 0 || filter_.node == node);
    }

    /// Prints the steps of groups and the stations of messages up to an event.
    void steps_until(std::uint64_t event) {
        const std::vector<GroupStep>& steps = timeline_.group_steps;
        for (; next_step_ < steps.size() && steps[next_step_].event <= event; ++next_step_) {
            const GroupStep& step = steps[next_step_];
            rungs_until(step.event);
            if (!step.is_routine && !filter_.only_messages && wanted(step.event, 0)) {
                row(step.event, step.time_ns, "grp", 0, "",
                    timeline_.group_clients[step.client].name + ": " + step_text(timeline_, step));
            }
        }
        rungs_until(event);
    }

    void rungs_until(std::uint64_t event) {
        const std::vector<Rung>& rungs = timeline_.rungs;
        for (; next_rung_ < rungs.size() && rungs[next_rung_].event <= event; ++next_rung_) {
            const Rung& rung = rungs[next_rung_];
            bool const of_message = std::find(filter_.messages.begin(), filter_.messages.end(),
                                              rung.message) != filter_.messages.end();
            if (!of_message || !wanted(rung.event, rung.node)) {
                continue;
            }
            std::string const where =
                rung.node == 0
                    ? fmt::format("producer-{}", timeline_.messages[rung.message].producer)
                    : fmt::format("n{}/{}", rung.node, rung.incarnation);
            row(rung.event, rung.time_ns, rung.step == Step::synced ? "$" : "msg", rung.term,
                rung.index == 0 ? "" : fmt::format("entry {}", rung.index),
                fmt::format("{} {} {}", timeline_.message_text(rung.message), name_of(rung.step),
                            where));
        }
    }

    void on_moment(const Moment& moment) {
        Lane none;
        Lane& lane = moment.node == 0 ? none : lanes_[moment.node - 1];
        std::string note;
        std::string_view mark = "";
        switch (moment.change) {
            case Change::phase:
                note = "-- " + moment.text;
                break;
            case Change::started:
                lane.begin(true);
                mark = "up";
                note = "starts";
                break;
            case Change::start_failed:
                lane.up = false;
                mark = "!";
                note = "could not start";
                break;
            case Change::crashed:
            case Change::lost_power:
            case Change::stopped:
            case Change::broke: {
                lane.begin(false);
                lane.paused = 0;
                constexpr std::string_view notes[] = {"process dies", "power lost", "stopped",
                                                      "stops after an error"};
                mark = moment.change == Change::stopped ? "dn" : "!";
                note = notes[static_cast<std::size_t>(moment.change) -
                             static_cast<std::size_t>(Change::crashed)];
                break;
            }
            case Change::became_leader:
                ++lane.leads;
                mark = "el";
                note = "leads " + timeline_.partitions[moment.partition].label;
                break;
            case Change::stepped_down:
                lane.leads -= lane.leads > 0 ? 1 : 0;
                mark = "el";
                note = "follows in " + timeline_.partitions[moment.partition].label;
                break;
            case Change::serving:
                lane.serving = true;
                mark = "ok";
                note = "recovered " + timeline_.partitions[moment.partition].label;
                break;
            case Change::deleted:
                note = "deleted " + timeline_.partitions[moment.partition].label;
                break;
            case Change::opened:
            case Change::committed:
                return;
            case Change::fault_began:
            case Change::fault_ended:
                mark = on_fault(moment);
                note = fmt::format("fault {} ({}) {}", timeline_.faults[moment.fault].id,
                                   timeline_.faults[moment.fault].kind,
                                   moment.change == Change::fault_began ? "begins" : "ends");
                break;
            case Change::violation:
                mark = "X";
                note = "VIOLATED " + moment.text;
                break;
        }
        if (filter_.only_messages || !wanted(moment.event, moment.node)) {
            return;
        }
        bool const has_log = moment.change == Change::became_leader ||
                             moment.change == Change::stepped_down ||
                             moment.change == Change::serving;
        std::string const node = moment.node == 0 ? "" : fmt::format("n{}: ", moment.node);
        row(moment.event, moment.time_ns, mark, moment.term,
            has_log ? fmt::format("{}/{}/{}", moment.committed, moment.synced, moment.appended)
                    : "",
            node + note);
    }

    std::string_view on_fault(const Moment& moment) {
        const Fault& fault = timeline_.faults[moment.fault];
        bool const begins = moment.change == Change::fault_began;
        for (std::uint32_t const node : fault.cut_off.empty() ? fault.nodes : fault.cut_off) {
            std::uint32_t* const count = lanes_[node - 1].count_of(fault);
            if (count != nullptr && !fault.instant) {
                *count = begins ? *count + 1 : *count - (*count > 0 ? 1 : 0);
            }
        }
        return "F";
    }

    const Timeline& timeline_;
    const LaneFilter& filter_;
    std::vector<Lane> lanes_;
    std::string text_;
    std::size_t next_rung_ = 0;
    std::size_t next_step_ = 0;
};

}  // namespace

std::string lanes_text(const Timeline& timeline, const LaneFilter& filter) {
    return Lanes{timeline, filter}.text();
}

}  // namespace brokersim::reports
