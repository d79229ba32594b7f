// Drawing: an SVG element of a page. Its styles are the classes of the page's style sheet.
#pragma once

#include "files/escape.h"

#include <fmt/core.h>

#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

struct Point {
    double x = 0;
    double y = 0;
};

/// A later shape covers an earlier one. A title appears when the reader points at its shape.
class Drawing {
public:
    void box(std::string_view style, Point corner, Point size, std::string_view title) {
        add("rect", style,
            fmt::format(R"(x="{:.5g}" y="{:.5g}" width="{:.5g}" height="{:.5g}")", corner.x,
                        corner.y, size.x, size.y),
            title);
    }
    void line(std::string_view style, const std::vector<Point>& points,
              std::string_view title = "") {
        std::string text;
        for (const Point& point : points) {
            text += fmt::format("{:.5g},{:.5g} ", point.x, point.y);
        }
        add("polyline", style, "points=\"" + text + "\"", title);
    }
    /// A dot that leads to this event in the picture of the run.
    void dot(Point centre, double radius, std::string_view title, std::uint64_t event) {
        shapes_ += fmt::format("<a href=\"#event={}\">", event);
        add("circle", "station",
            fmt::format(R"(cx="{:.5g}" cy="{:.5g}" r="{}")", centre.x, centre.y, radius), title);
        shapes_ += "</a>";
    }
    void label(Point base, std::string_view text, std::string_view style = "") {
        shapes_ += fmt::format("<text class=\"{}\" x=\"{:.5g}\" y=\"{:.5g}\">{}</text>\n", style,
                               base.x, base.y, escape_xml(text));
    }

    /// what: its description, for readers who cannot see it.
    [[nodiscard]] std::string svg(Point size, std::string_view what,
                                  std::string_view style = "") const {
        return fmt::format(
            "<div class=\"wide\"><svg class=\"{}\" viewBox=\"0 0 {} {}\" role=\"img\" "
            "aria-label=\"{}\">\n{}</svg></div>\n",
            style, size.x, size.y, escape_xml(what), shapes_);
    }

private:
    void add(std::string_view tag, std::string_view style, const std::string& geometry,
             std::string_view title) {
        shapes_ += fmt::format("<{0} class=\"{1}\" {2}>{3}</{0}>\n", tag, style, geometry,
                               title.empty() ? "" : "<title>" + escape_xml(title) + "</title>");
    }

    std::string shapes_;
};

}  // namespace brokersim::reports
