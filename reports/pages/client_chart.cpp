// Three panels over one time axis: faults, latency on a logarithmic scale, and throughput.
#include "reports/pages/client_chart.h"

#include "files/escape.h"
#include "reports/pages/page.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <vector>

namespace brokersim::reports {
namespace {

// Sizes of the drawing, in its own units.
constexpr double left = 110;
constexpr double right = 1'130;
constexpr double panel = 110;  // height of the latency panel, and of the throughput panel
constexpr double row = 14;     // height of a row of faults
constexpr std::size_t fault_rows_max = 6;

std::string time_text(double ns) {
    return ns >= 1e9 ? fmt::format("{:.4g} s", ns / 1e9) : fmt::format("{:.3g} ms", ns / 1e6);
}

class ClientChart {
public:
    explicit ClientChart(const SendRates& rates)
        : rates_{rates}, end_ns_{static_cast<double>(rates.slice_ns * std::ssize(rates.slices))} {}

    /// Gives each fault the first row in which its label has room.
    void add_faults(std::span<const FaultMark> faults) {
        constexpr double letter = 6;
        std::vector<double> row_ends;
        for (const FaultMark& fault : faults) {
            if (static_cast<double>(fault.from_ns) > end_ns_) {
                continue;
            }
            double const from = x(fault.from_ns);
            double const to = std::max(x(fault.to_ns), from + 2);
            auto free = std::ranges::find_if(row_ends, [=](double end) { return end < from; });
            if (free == row_ends.end() && row_ends.size() < fault_rows_max) {
                free = row_ends.insert(free, 0);
            }
            bool const has_room = free != row_ends.end();
            double const top = y_ + row * static_cast<double>(free - row_ends.begin());
            box("fault", from, top + row - 4, to - from, 3,
                fmt::format("{} at {}", fault.label,
                            time_text(static_cast<double>(fault.from_ns))));
            if (has_room) {
                label(from, top + row - 6, fault.label, "soft");
                *free = std::max(to, from + letter * static_cast<double>(fault.label.size()));
            }
            starts_.push_back(from);
        }
        label(4, y_ + row - 4, row_ends.empty() ? "no faults" : "faults");
        y_ += row * static_cast<double>(row_ends.size() + 2);
        panels_top_ = y_;
    }

    void add_latency() {
        double least = end_ns_;
        double most = 1;
        for (const SendRates::Slice& slice : rates_.slices) {
            if (slice.acked > 0) {
                least = std::min(least, static_cast<double>(slice.median_latency_ns));
                most = std::max(most, static_cast<double>(slice.max_latency_ns));
            }
        }
        constexpr double finest_ns = 1e5;
        auto const low = static_cast<int>(std::floor(std::log10(std::max(least, finest_ns))));
        int const high = std::max(static_cast<int>(std::ceil(std::log10(most))), low + 1);
        auto const y = [&](double ns) {
            return y_ + panel * (high - std::log10(std::max(ns, finest_ns))) / (high - low);
        };
        for (int power = low; power <= high; ++power) {
            grid(y(std::pow(10, power)), time_text(std::pow(10, power)));
        }
        label(4, y_ + panel / 2, "latency");
        for_each_slice([&](const SendRates::Slice& slice, double from, double width) {
            auto const median = static_cast<double>(slice.median_latency_ns);
            auto const worst = static_cast<double>(slice.max_latency_ns);
            if (slice.acked > 0) {
                std::string const title =
                    fmt::format("median {}, worst {}", time_text(median), time_text(worst));
                box("follows", from, y(worst), width, y(median) - y(worst), title);
                box("leads", from, y(median) - 1, width, 3, title);
            }
        });
        y_ += panel + 24;
    }

    void add_throughput() {
        std::uint64_t most = 1;
        for (const SendRates::Slice& slice : rates_.slices) {
            most = std::max(most, slice.acked + slice.failed);
        }
        auto const height = [&](std::uint64_t messages) {
            return panel * static_cast<double>(messages) / static_cast<double>(most);
        };
        double const slices_per_second = 1e9 / static_cast<double>(rates_.slice_ns);
        grid(y_, fmt::format("{:.0f}/s", static_cast<double>(most) * slices_per_second));
        grid(y_ + panel, "0");
        label(4, y_ + panel / 2, "throughput");
        for_each_slice([&](const SendRates::Slice& slice, double from, double width) {
            if (slice.acked > 0) {
                box("leads", from, y_ + panel - height(slice.acked), width, height(slice.acked),
                    fmt::format("{} messages acknowledged", slice.acked));
            }
            if (slice.failed > 0) {
                box("failed", from, y_ + panel - height(slice.acked + slice.failed), width,
                    height(slice.failed), fmt::format("{} messages given up", slice.failed));
            }
        });
        y_ += panel;
    }

    std::string finish(const AckGap& gap) {
        constexpr int ticks = 5;
        for (int tick = 0; tick < ticks; ++tick) {
            label(left + (right - left) * tick / ticks, y_ + 16, time_text(end_ns_ * tick / ticks),
                  "soft");
        }
        std::string const front = std::exchange(shapes_, {});
        box("gap", x(gap.from_ns), panels_top_, x(gap.to_ns) - x(gap.from_ns), y_ - panels_top_,
            "the longest time without an acknowledgement");
        for (double const start : starts_) {
            shapes_ += fmt::format(
                "<line class=\"idle\" x1=\"{0:.1f}\" x2=\"{0:.1f}\" y1=\"{1}\" y2=\"{2}\"/>\n",
                start, panels_top_, y_);
        }
        return fmt::format(
            "<div class=\"wide\"><svg viewBox=\"0 0 1140 {}\" role=\"img\" aria-label=\"latency "
            "and throughput over time\">\n{}{}</svg></div>\n",
            y_ + 22, shapes_, front);
    }

private:
    [[nodiscard]] double x(std::int64_t time_ns) const {
        return left + (right - left) * std::min(static_cast<double>(time_ns) / end_ns_, 1.0);
    }
    template <class Visit>
    void for_each_slice(Visit visit) {
        std::int64_t from_ns = 0;
        for (const SendRates::Slice& slice : rates_.slices) {
            visit(slice, x(from_ns), x(from_ns + rates_.slice_ns) - x(from_ns) - 1);
            from_ns += rates_.slice_ns;
        }
    }
    void box(const char* style, double from, double top, double width, double height,
             const std::string& title) {
        shapes_ += fmt::format(
            "<rect class=\"{}\" x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\">"
            "<title>{}</title></rect>\n",
            style, from, top, width, height, escape_xml(title));
    }
    void label(double from, double base, std::string_view text, const char* style = "") {
        shapes_ += fmt::format("<text class=\"{}\" x=\"{:.1f}\" y=\"{:.1f}\">{}</text>\n", style,
                               from, base, escape_xml(text));
    }
    void grid(double y, const std::string& text) {
        shapes_ += fmt::format(
            "<line class=\"grid\" x1=\"{0}\" x2=\"{1}\" y1=\"{2:.1f}\" y2=\"{2:.1f}\"/>\n", left,
            right, y);
        label(left - 6, y + 4, text, "soft end");
    }

    const SendRates& rates_;
    double end_ns_;
    double y_ = 4;  // the top of the next panel
    double panels_top_ = 0;
    std::vector<double> starts_;  // of the faults
    std::string shapes_;
};

}  // namespace

std::string client_section(const SendRates& rates, const AckGap& gap,
                           std::span<const FaultMark> faults) {
    if (rates.slices.empty() || gap.partition.empty()) {
        return "";
    }
    ClientChart chart{rates};
    chart.add_faults(faults);
    chart.add_latency();
    chart.add_throughput();
    return html_section(
        "What the producers felt",
        fmt::format(
            "<p>The longest time without an acknowledgement was <b>{}</b>, in {} from {} on "
            "(shaded).</p>\n{}<p class=\"soft\">Latency runs from a send to its acknowledgement. "
            "Dark: the median; pale: up to the worst. Red bars: messages that a producer gave "
            "up.</p>\n",
            time_text(static_cast<double>(gap.length_ns())), escape_xml(gap.partition),
            time_text(static_cast<double>(gap.from_ns)), chart.finish(gap)));
}

}  // namespace brokersim::reports
