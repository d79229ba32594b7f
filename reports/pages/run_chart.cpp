// Builds time spans first, then draws them.
#include "reports/pages/run_chart.h"

#include "files/escape.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <vector>

namespace brokersim::reports {
namespace {

// Sizes of the drawing, in its own units.
constexpr std::int64_t width = 1'140;
constexpr std::int64_t gutter = 110;  // width of the left margin, which holds the names
constexpr std::int64_t lane = 30;     // height of a broker's lane
constexpr std::int64_t bar = 12;      // height of a fault's bar
constexpr std::int64_t top = 34;  // height of the top margin, which labels phases and broken rules
constexpr std::int64_t graph = 110;  // height of a commit chart
constexpr std::size_t faults_shown = 40;
constexpr std::size_t points_shown = 400;  // per line of a commit chart

/// The state of a broker during a period of time.
struct Span {
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
    const char* style = "";
    std::string title;
};

class Scale {
public:
    explicit Scale(const ChartView& view) : view_{view} {}

    [[nodiscard]] std::int64_t x(std::int64_t time_ns) const {
        std::int64_t const inside = std::clamp(time_ns, view_.from_ns, view_.to_ns);
        // Computes in microseconds, so that the product of days and pixels does not overflow.
        std::int64_t const length =
            std::max<std::int64_t>((view_.to_ns - view_.from_ns) / 1'000, 1);
        return gutter + (inside - view_.from_ns) / 1'000 * (width - gutter - 10) / length;
    }
    [[nodiscard]] bool shows(std::int64_t from_ns, std::int64_t to_ns) const {
        return to_ns >= view_.from_ns && from_ns <= view_.to_ns;
    }

private:
    ChartView view_;
};

std::string rectangle(const Scale& scale, const Span& span, std::int64_t y, std::int64_t height) {
    std::int64_t const left = scale.x(span.from_ns);
    std::int64_t const right = std::max(scale.x(span.to_ns), left + 2);
    return fmt::format(
        "<rect class=\"{}\" x=\"{}\" y=\"{}\" width=\"{}\" "
        "height=\"{}\"><title>{}</title></rect>\n",
        span.style, left, y, right - left, height, escape_xml(span.title));
}

std::string label(std::int64_t x, std::int64_t y, std::string_view text, const char* style = "") {
    return fmt::format("<text class=\"{}\" x=\"{}\" y=\"{}\">{}</text>\n", style, x, y,
                       escape_xml(text));
}

/// The state of a broker's machine over time: down, recovering, or up.
std::vector<Span> lives_of(const Timeline& timeline, std::uint32_t node, std::int64_t end_ns) {
    std::vector<Span> spans{{0, end_ns, "down", "not started"}};
    std::set<std::uint32_t> replicas;  // the partitions of which the broker has a replica
    auto const change = [&](const Moment& moment, const char* style, std::string title) {
        spans.back().to_ns = moment.time_ns;
        spans.push_back(Span{moment.time_ns, end_ns, style, std::move(title)});
    };
    for (const Moment& moment : timeline.moments) {
        if (moment.node != node) {
            continue;
        }
        std::string const when = seconds_text(moment.time_ns);
        switch (moment.change) {
            case Change::started:
                replicas.clear();
                change(moment, "bare",
                       fmt::format("n{} starts at {}, without a replica", node, when));
                break;
            case Change::opened:
                replicas.insert(moment.partition);
                spans.back().style = "recovers";
                spans.back().title = fmt::format("n{} starts at {}", node, when);
                break;
            case Change::deleted:
                if (replicas.erase(moment.partition) > 0 && replicas.empty()) {
                    change(moment, "bare", fmt::format("n{} has no replica from {}", node, when));
                }
                break;
            case Change::serving:
                replicas.insert(moment.partition);
                if (spans.back().style != std::string_view{"follows"}) {
                    change(moment, "follows", fmt::format("n{} serves from {}", node, when));
                }
                break;
            case Change::start_failed:
                change(moment, "down", fmt::format("n{} could not start at {}", node, when));
                break;
            case Change::crashed:
                change(moment, "down", fmt::format("n{} crashed at {}", node, when));
                break;
            case Change::lost_power:
                change(moment, "down", fmt::format("n{} lost power at {}", node, when));
                break;
            case Change::stopped:
                change(moment, "down", fmt::format("n{} stopped on request at {}", node, when));
                break;
            case Change::broke:
                change(moment, "down", fmt::format("n{} stopped after an error at {}", node, when));
                break;
            case Change::phase:
            case Change::became_leader:
            case Change::stepped_down:
            case Change::committed:
            case Change::fault_began:
            case Change::fault_ended:
            case Change::violation:
                break;
        }
    }
    return spans;
}

/// The periods in which a broker led a partition.
std::vector<Span> leaderships_of(const Timeline& timeline, std::uint32_t node,
                                 std::uint32_t partition, std::int64_t end_ns) {
    std::vector<Span> spans;
    bool leads = false;
    for (const Moment& moment : timeline.moments) {
        if (moment.node != node || (!ends_life(moment.change) && moment.partition != partition)) {
            continue;
        }
        if (leads && (ends_life(moment.change) || moment.change == Change::stepped_down)) {
            spans.back().to_ns = moment.time_ns;
            leads = false;
        } else if (!leads && moment.change == Change::became_leader) {
            spans.push_back(Span{moment.time_ns, end_ns, "leads",
                                 fmt::format("n{} leads {} in term {} from {}", node,
                                             timeline.partitions[partition].label, moment.term,
                                             seconds_text(moment.time_ns))});
            leads = true;
        }
    }
    return spans;
}

std::string broker_lane(const Timeline& timeline, const Scale& scale, std::uint32_t node,
                        std::int64_t y, std::int64_t end_ns) {
    std::string out = label(4, y + 18, fmt::format("n{}", node));
    for (const Span& span : lives_of(timeline, node, end_ns)) {
        if (scale.shows(span.from_ns, span.to_ns)) {
            out += rectangle(scale, span, y + 4, lane - 10);
        }
    }
    auto const partitions = static_cast<std::int64_t>(timeline.partitions.size());
    std::int64_t const height =
        std::max<std::int64_t>((lane - 14) / std::max<std::int64_t>(partitions, 1), 2);
    for (std::int64_t partition = 0; partition < partitions; ++partition) {
        for (const Span& span :
             leaderships_of(timeline, node, static_cast<std::uint32_t>(partition), end_ns)) {
            if (scale.shows(span.from_ns, span.to_ns)) {
                std::int64_t const row = y + 6 + partition * height % (lane - 14);
                out += rectangle(scale, span, row, std::max<std::int64_t>(height - 1, 1));
            }
        }
    }
    return out;
}

/// The stations of a message as numbered points on the brokers that it passed.
std::string stations(const Timeline& timeline, const Scale& scale, std::uint32_t message) {
    std::string out;
    for (const Rung& rung : timeline.rungs) {
        if (rung.message != message || rung.node == 0 || !scale.shows(rung.time_ns, rung.time_ns)) {
            continue;
        }
        out += fmt::format(
            "<circle class=\"station\" cx=\"{}\" cy=\"{}\" r=\"4\"><title>{}</title></circle>\n",
            scale.x(rung.time_ns), top + (rung.node - 1) * lane + 14,
            escape_xml(fmt::format("{}: {} on n{} at {}, event {}", timeline.message_text(message),
                                   name_of(rung.step), rung.node, seconds_text(rung.time_ns),
                                   rung.event)));
    }
    return out;
}

std::string fault_rows(const Timeline& timeline, const Scale& scale, std::int64_t y,
                       std::int64_t end_ns, std::int64_t& height) {
    std::string out;
    std::size_t shown = 0;
    for (const Fault& fault : timeline.faults) {
        std::int64_t const until = fault.end_ns < 0 ? end_ns : fault.end_ns;
        if (fault.event == 0 || !scale.shows(fault.time_ns, until)) {
            continue;
        }
        if (++shown > faults_shown) {
            continue;
        }
        std::string const nodes = fault.target.empty() ? "" : " " + fault.target;
        Span const span{fault.time_ns, until, fault.effective ? "fault" : "idle",
                        fmt::format("{}: {}{}, {} to {}{}", fault.id, fault.kind, nodes,
                                    seconds_text(fault.time_ns), seconds_text(until),
                                    fault.effective ? "" : ", without effect")};
        out += label(4, y + height + bar - 2, fault.kind.substr(0, 16), "soft");
        out += rectangle(scale, span, y + height + 2, bar - 4);
        height += bar;
    }
    if (shown > faults_shown) {
        height += bar;
        out += label(gutter, y + height - 2,
                     fmt::format("and {} more faults", shown - faults_shown), "soft");
    }
    return out;
}

std::string marks(const Timeline& timeline, const Scale& scale, std::int64_t bottom) {
    std::string out;
    // Skip a rule label that would overlap the previous one, and likewise a phase label.
    std::int64_t free_from = 0;
    std::int64_t free_for_phase = 0;
    for (const Moment& moment : timeline.moments) {
        bool const violation = moment.change == Change::violation;
        if ((!violation && moment.change != Change::phase) ||
            !scale.shows(moment.time_ns, moment.time_ns)) {
            continue;
        }
        std::int64_t const x = scale.x(moment.time_ns);
        out += fmt::format(
            "<line class=\"{}\" x1=\"{}\" y1=\"{}\" x2=\"{}\" y2=\"{}\"><title>{}"
            "</title></line>\n",
            violation ? "violation" : "grid", x, top - 8, x, bottom,
            escape_xml(fmt::format("{} at {}, event {}", moment.text, seconds_text(moment.time_ns),
                                   moment.event)));
        if (!violation) {
            auto const length = 7 * static_cast<std::int64_t>(moment.text.size());
            std::int64_t const left = std::min(x + 2, width - length);
            if (left >= free_for_phase) {
                out += label(left, 11, moment.text, "soft");
                free_for_phase = left + length;
            }
        } else if (x >= free_from) {
            std::string const rule = moment.text.substr(0, moment.text.find_first_of(" :"));
            out += label(x + 3, 25, rule, "bad-text");
            free_from = x + 10 + 7 * static_cast<std::int64_t>(rule.size());
        }
    }
    return out;
}

std::string drawing(std::int64_t height, std::string_view what, const std::string& shapes) {
    return fmt::format(
        "<div class=\"wide\"><svg viewBox=\"0 0 {} {}\" role=\"img\" "
        "aria-label=\"{}\">\n{}</svg></div>\n",
        width, height, escape_xml(what), shapes);
}

}  // namespace

ChartView whole_run(const Timeline& timeline) {
    ChartView view{0, 1, std::nullopt};
    if (!timeline.moments.empty()) {
        view.to_ns = std::max(view.to_ns, timeline.moments.back().time_ns);
    }
    if (!timeline.rungs.empty()) {
        view.to_ns = std::max(view.to_ns, timeline.rungs.back().time_ns);
    }
    return view;
}

std::string run_chart(const Timeline& timeline, const ChartView& view) {
    Scale const scale{view};
    std::int64_t const end_ns = whole_run(timeline).to_ns;
    std::string shapes;
    for (std::uint32_t node = 1; node <= timeline.brokers; ++node) {
        shapes += broker_lane(timeline, scale, node, top + (node - 1) * lane, end_ns);
    }
    std::int64_t const faults_at = top + timeline.brokers * lane;
    std::int64_t height = 4;
    shapes += fault_rows(timeline, scale, faults_at, end_ns, height);
    std::int64_t const bottom = faults_at + height;
    shapes += marks(timeline, scale, bottom);
    if (view.message) {
        shapes += stations(timeline, scale, *view.message);
    }
    shapes += label(gutter, bottom + 14, seconds_text(view.from_ns), "soft");
    shapes += label(width - 90, bottom + 14, seconds_text(view.to_ns), "soft");
    return drawing(bottom + 20, "brokers and faults over virtual time", shapes);
}

std::string commit_chart(const Timeline& timeline, std::uint32_t partition, const ChartView& view) {
    Scale const scale{view};
    std::vector<std::vector<const Moment*>> lines(timeline.brokers);
    std::uint64_t highest = 1;
    for (const Moment& moment : timeline.moments) {
        if (moment.change == Change::committed && moment.partition == partition &&
            moment.node != 0) {
            lines[moment.node - 1].push_back(&moment);
            highest = std::max(highest, moment.committed);
        }
    }
    std::string shapes = label(4, 14, timeline.partitions[partition].label);
    shapes += label(4, 28, fmt::format("to {}", highest), "soft");
    for (std::size_t node = 0; node < lines.size(); ++node) {
        std::string points;
        std::size_t const size = lines[node].size();
        std::size_t const every = size / points_shown + 1;
        for (std::size_t i = 0; i < size; ++i) {
            if (i % every != 0 && i + 1 != size) {
                continue;  // thin out the points, but keep the last: it is the final commit index
            }
            const Moment& moment = *lines[node][i];
            auto const rise = static_cast<std::int64_t>(moment.committed * (graph - 10) / highest);
            points += fmt::format("{},{} ", scale.x(moment.time_ns), graph - 4 - rise);
        }
        shapes += fmt::format(
            "<polyline class=\"commit b{}\" points=\"{}\"><title>n{}</title>"
            "</polyline>\n",
            node % 4, points, node + 1);
    }
    return drawing(graph,
                   fmt::format("committed entries of {}", timeline.partitions[partition].label),
                   shapes);
}

}  // namespace brokersim::reports
