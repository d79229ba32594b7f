// Lays out the charts. Sizes are in the units of the drawing.
#include "reports/pages/charts.h"

#include "reports/pages/spans.h"

#include <cmath>

namespace brokersim::reports {
namespace {

constexpr double chart_width = 1'140;
constexpr double gutter = 110;  // the left margin, which holds the names
constexpr double right_edge = 1'130;

/// A drawing with a linear axis from left to right.
class Chart : public Drawing {
public:
    Chart(std::int64_t from, std::int64_t to) : from_{from}, to_{std::max(to, from + 1)} {}

    [[nodiscard]] double x(std::int64_t at) const {
        return std::lerp(gutter, right_edge,
                         static_cast<double>(std::clamp(at, from_, to_) - from_) /
                             static_cast<double>(to_ - from_));
    }
    [[nodiscard]] bool shows(std::int64_t from, std::int64_t to) const {
        return to >= from_ && from <= to_;
    }
    /// A bar over a period, which stays visible however short that is.
    void bar(std::string_view style, std::int64_t from, std::int64_t to, double y, double height,
             std::string_view title) {
        if (shows(from, to)) {
            box(style, {x(from), y}, {std::max(x(to) - x(from), 2.0), height}, title);
        }
    }
    /// Leaves the label out if it would overlap the previous one of its row.
    void spaced_label(Point base, std::string_view text, std::string_view style) {
        double const length = 7 * static_cast<double>(text.size());
        base.x = std::min(base.x, chart_width - length);
        if (double& free_from = free_from_[base.y]; base.x >= free_from) {
            label(base, text, style);
            free_from = base.x + length + 4;
        }
    }
    void level(double y, std::string_view text) {
        line("grid", {{gutter, y}, {right_edge, y}});
        label({gutter - 6, y + 4}, text, "soft end");
    }

private:
    std::int64_t from_;
    std::int64_t to_;
    std::map<double, double> free_from_;  // by row
};

constexpr double lanes_top = 34;  // above it stand phases and broken rules
constexpr double lane_height = 30;

void draw_broker(Chart& chart, const Timeline& timeline, std::uint32_t node) {
    double const y = lanes_top + (node - 1) * lane_height;
    chart.label({4, y + 18}, fmt::format("n{}", node));
    std::vector<Span> spans = spans_of(timeline, node);
    std::ranges::stable_sort(spans, {}, &Span::kind);  // leaderships cover the states
    double const row = std::max(16 / static_cast<double>(timeline.partitions.size()), 2.0);
    for (const auto& [kind, begin, end_ns] : spans) {
        std::string const title = begin.event == 0
                                      ? "not started"
                                      : fmt::format("n{} {} at {}", node, timeline.words_of(begin),
                                                    timeline.time_text(begin.time_ns));
        constexpr std::array styles = {"down", "bare", "recovers", "follows"};
        if (kind == Span::Kind::leads) {
            chart.bar("leads", begin.time_ns, end_ns, y + 6 + std::fmod(begin.partition * row, 16),
                      row - 1, title);
        } else if (kind != Span::Kind::runs) {
            chart.bar(styles.at(static_cast<std::size_t>(kind)), begin.time_ns, end_ns, y + 4, 20,
                      title);
        }
    }
}

/// Draws a row for each fault from `y` on, and returns where they end.
double draw_faults(Chart& chart, const Timeline& timeline, double y) {
    constexpr std::size_t shown_max = 40;
    constexpr double row = 12;
    std::size_t count = 0;
    for (const Fault& fault : timeline.faults) {
        std::int64_t const until = fault.end_ns < 0 ? timeline.end_ns() : fault.end_ns;
        if (chart.shows(fault.time_ns, until) && ++count <= shown_max) {
            chart.bar(fault.effective ? "fault" : "idle", fault.time_ns, until, y + 2, row - 4,
                      fmt::format("{}: {} {}, {} to {}{}", fault.id, fault.kind, fault.target,
                                  timeline.time_text(fault.time_ns), timeline.time_text(until),
                                  fault.effective ? "" : ", without effect"));
            y += row;
            chart.label({4, y - 2}, fault.kind.substr(0, 16), "soft");
        }
    }
    if (count > shown_max) {
        y += row;
        chart.label({gutter, y - 2}, fmt::format("and {} more faults", count - shown_max), "soft");
    }
    return y;
}

std::string time_text(double ns) {
    return ns >= 1e9 ? fmt::format("{:.4g} s", ns / 1e9) : fmt::format("{:.3g} ms", ns / 1e6);
}
std::string time_text(std::int64_t ns) {
    return time_text(static_cast<double>(ns));
}

constexpr double panel = 110;  // the height of the latency, the throughput or a commit chart

/// Gives each fault the first row in which its label has room. Returns where the rows end.
double draw_fault_marks(Chart& chart, std::span<const FaultMark> faults, std::int64_t origin_ns) {
    constexpr std::size_t rows_max = 6;
    constexpr double row = 14;
    std::vector<double> row_ends;
    for (const FaultMark& fault : faults) {
        if (!chart.shows(fault.from_ns, fault.to_ns)) {
            continue;
        }
        double const from = chart.x(fault.from_ns);
        auto free = std::ranges::find_if(row_ends, [=](double end) { return end < from; });
        if (free == row_ends.end() && row_ends.size() < rows_max) {
            free = row_ends.insert(free, 0);
        }
        double const y = row * static_cast<double>(free - row_ends.begin() + 1);
        chart.bar("fault", fault.from_ns, fault.to_ns, y, 3,
                  fault.label + " at " + time_text(fault.from_ns - origin_ns));
        if (free != row_ends.end()) {
            chart.label({from, y - 2}, fault.label, "soft");
            *free =
                std::max(chart.x(fault.to_ns), from + 6 * static_cast<double>(fault.label.size()));
        }
    }
    chart.label({4, row}, row_ends.empty() ? "no faults" : "faults");
    return 4 + row * static_cast<double>(row_ends.size() + 2);
}

/// Latency on a logarithmic scale from `top` on, and throughput from `bottom` up.
void draw_rates(Chart& chart, const SendRates& rates, double top, double bottom) {
    constexpr std::int64_t finest_ns = 100'000;
    std::int64_t fastest = rates.slice_ns * std::ssize(rates.slices);
    std::int64_t slowest = 1;
    std::uint64_t most = 1;
    for (const SendRates::Slice& slice : rates.slices) {
        fastest = slice.acked > 0 ? std::min(fastest, slice.median_latency_ns) : fastest;
        slowest = slice.acked > 0 ? std::max(slowest, slice.max_latency_ns) : slowest;
        most = std::max(most, slice.acked + slice.failed);
    }
    auto const power_of = [&](std::int64_t ns) { return std::log10(std::max(ns, finest_ns)); };
    auto const low = static_cast<int>(std::floor(power_of(fastest)));
    int const high = std::max(static_cast<int>(std::ceil(power_of(slowest))), low + 1);
    auto const y = [&](double power) { return top + panel * (high - power) / (high - low); };
    auto const height = [&](std::uint64_t messages) {
        return panel * static_cast<double>(messages) / static_cast<double>(most);
    };
    for (int power = low; power <= high; ++power) {
        chart.level(y(power), time_text(std::pow(10, power)));
    }
    chart.level(bottom - panel, fmt::format("{:.0f}/s", static_cast<double>(most) * 1e9 /
                                                            static_cast<double>(rates.slice_ns)));
    chart.level(bottom, "0");
    chart.label({4, top + panel / 2}, "latency");
    chart.label({4, bottom - panel / 2}, "throughput");
    double const width = chart.x(rates.origin_ns + rates.slice_ns) - gutter - 1;
    for (std::int64_t from_ns = rates.origin_ns; const SendRates::Slice& slice : rates.slices) {
        double const x = chart.x(std::exchange(from_ns, from_ns + rates.slice_ns));
        if (slice.acked > 0) {
            double const median = y(power_of(slice.median_latency_ns));
            double const worst = y(power_of(slice.max_latency_ns));
            std::string const title =
                fmt::format("median {}, worst {}", time_text(slice.median_latency_ns),
                            time_text(slice.max_latency_ns));
            chart.box("follows", {x, worst}, {width, median - worst}, title);
            chart.box("leads", {x, median - 1}, {width, 3}, title);
            chart.box("leads", {x, bottom - height(slice.acked)}, {width, height(slice.acked)},
                      fmt::format("{} messages acknowledged", slice.acked));
        }
        if (slice.failed > 0) {
            chart.box("failed", {x, bottom - height(slice.acked + slice.failed)},
                      {width, height(slice.failed)},
                      fmt::format("{} messages given up", slice.failed));
        }
    }
}

}  // namespace

std::string run_chart(const Timeline& timeline, const ChartView& view) {
    Chart chart{view.from_ns, view.to_ns};
    for (std::uint32_t node = 1; node <= timeline.brokers; ++node) {
        draw_broker(chart, timeline, node);
    }
    double const bottom =
        draw_faults(chart, timeline, lanes_top + timeline.brokers * lane_height + 4);
    for (const Moment& moment : timeline.moments) {
        if (!chart.shows(moment.time_ns, moment.time_ns)) {
            continue;
        }
        auto const when = [&] {
            return fmt::format(" at {}, event {}", timeline.time_text(moment.time_ns),
                               moment.event);
        };
        double const x = chart.x(moment.time_ns);
        if (moment.change == Change::violation || moment.change == Change::phase) {
            bool const is_bad = moment.change == Change::violation;
            const std::string& text = timeline.texts[moment.item];
            chart.line(is_bad ? "violation" : "grid", {{x, lanes_top - 8}, {x, bottom}},
                       text + when());
            chart.spaced_label({x + 3, is_bad ? 25.0 : 11.0},
                               text.substr(0, text.find_first_of(" :")),
                               is_bad ? "bad-text" : "soft");
        } else if (view.message && moment.has(*view.message) && moment.node != 0) {
            chart.dot({x, lanes_top + (moment.node - 1) * lane_height + 14}, 4,
                      fmt::format("{}: {} on n{}{}", timeline.message_text(*view.message),
                                  name_of(moment.change), moment.node, when()),
                      moment.event);
        }
    }
    chart.label({gutter, bottom + 14}, timeline.time_text(view.from_ns), "soft");
    chart.label({right_edge, bottom + 14}, timeline.time_text(view.to_ns), "soft end");
    return chart.svg({chart_width, bottom + 20}, "brokers and faults over virtual time");
}

std::string commit_chart(const Timeline& timeline, std::uint32_t partition) {
    constexpr std::size_t points_max = 400;                       // of a line
    std::map<std::uint32_t, std::vector<const Moment*>> commits;  // by node
    std::uint64_t highest = 1;
    for (const Moment& moment : timeline.moments) {
        if (moment.change == Change::commit_moved && moment.partition == partition) {
            commits[moment.node].push_back(&moment);
            highest = std::max(highest, moment.index);
        }
    }
    const std::string& name = timeline.partitions[partition].label;
    Chart chart{0, timeline.end_ns()};
    chart.label({4, 14}, name);
    chart.label({4, 28}, fmt::format("to {}", highest), "soft");
    for (const auto& [node, own] : commits) {
        std::vector<Point> points;
        for (std::size_t i = 0; i < own.size(); ++i) {
            // Thins out the points, but keeps the last: it is the final commit index.
            if (i % (own.size() / points_max + 1) == 0 || i + 1 == own.size()) {
                double const share =
                    static_cast<double>(own[i]->index) / static_cast<double>(highest);
                points.push_back({chart.x(own[i]->time_ns), panel - 4 - share * (panel - 10)});
            }
        }
        chart.line(fmt::format("commit b{}", (node - 1) % 4), points, fmt::format("n{}", node));
    }
    return chart.svg({chart_width, panel}, "committed entries of " + name);
}

std::string futures_chart(const FutureCurve& curve) {
    Chart chart{0, curve.points.empty() ? 1 : static_cast<std::int64_t>(curve.points.back().event)};
    chart.level(10, "100 %");
    chart.level(110, "0 %");
    std::vector<Point> line;
    for (const FuturesAfter& point : curve.points) {
        line.push_back({chart.x(static_cast<std::int64_t>(point.event)),
                        static_cast<double>(110 - point.percent())});
    }
    chart.line("commit", line);
    for (std::size_t i = 0; i < line.size(); ++i) {
        const FuturesAfter& point = curve.points[i];
        std::string const when =
            fmt::format("event {}, {}", point.event, seconds_text(point.time_ns - curve.origin_ns));
        bool const decides = i == curve.step && i > 0;
        chart.dot(line[i], decides ? 7 : 4, fmt::format("after {}: {} %", when, point.percent()),
                  point.event);
        chart.spaced_label({line[i].x, 145}, when, "soft");
        if (decides) {
            chart.spaced_label({line[i].x + 10, line[i].y + 20},
                               fmt::format("event {}", point.event), "bad-text");
        }
    }
    return chart.svg({chart_width, 150},
                     "share of futures in which the failure happens, over events");
}

void write_clients(Document& document, const SendRates& rates, const AckGap& gap,
                   std::span<const FaultMark> faults) {
    if (rates.slices.empty() || gap.partition.empty()) {
        return;
    }
    std::int64_t const end_ns = rates.origin_ns + rates.slice_ns * std::ssize(rates.slices);
    Chart chart{rates.origin_ns, end_ns};
    double const top = draw_fault_marks(chart, faults, rates.origin_ns);
    double const bottom = top + 2 * panel + 24;
    chart.bar("gap", gap.from_ns, gap.to_ns, top, bottom - top,
              "the longest time without an acknowledgement");
    for (const FaultMark& fault : faults) {
        if (chart.shows(fault.from_ns, fault.to_ns)) {
            chart.line("idle", {{chart.x(fault.from_ns), top}, {chart.x(fault.from_ns), bottom}});
        }
    }
    draw_rates(chart, rates, top, bottom);
    constexpr int ticks = 5;
    for (int tick = 0; tick < ticks; ++tick) {
        std::int64_t const at_ns = (end_ns - rates.origin_ns) * tick / ticks;
        chart.label({chart.x(rates.origin_ns + at_ns), bottom + 16}, time_text(at_ns), "soft");
    }
    document.heading("What the producers of " + gap.partition + " felt");
    document.paragraph({"The longest time without an acknowledgement was ",
                        {Piece::Style::bold, time_text(gap.length_ns())},
                        fmt::format(", from {} on (shaded). No other partition had a longer one.",
                                    time_text(gap.from_ns - rates.origin_ns))});
    document.html(
        chart.svg({chart_width, bottom + 22}, "latency and throughput over time") +
        "<p class=\"soft\">Latency runs from a send to its acknowledgement. Dark: the "
        "median; pale: up to the worst. Red bars: messages that a producer gave up.</p>\n");
}

}  // namespace brokersim::reports
