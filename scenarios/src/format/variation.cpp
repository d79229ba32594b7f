// Reads and writes the text of a variation.
#include "scenarios/src/format/variation.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

namespace brokersim {
namespace {

constexpr std::array<std::string_view, variation_kinds> step_names = {"settings", "future", "drop"};
constexpr std::int64_t microsecond_ns = 1000;

/// Removes the text up to the next `separator` from `text`, and returns it.
std::string_view take_until(char separator, std::string_view& text) {
    std::string_view const first = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), first.size() + 1));
    return first;
}

std::optional<std::uint64_t> whole_number(std::string_view text, int base, std::uint64_t most) {
    std::uint64_t number = 0;
    auto const [end, error] = std::from_chars(text.begin(), text.end(), number, base);
    return error == std::errc{} && end == text.end() && number <= most ? std::optional{number}
                                                                       : std::nullopt;
}

std::optional<VariationStep> read_variation_step(std::string_view text) {
    constexpr std::uint64_t week_us = 7ULL * 24 * 3600 * 1'000'000;
    const auto* const name = std::ranges::find(step_names, take_until(':', text));
    std::optional<std::uint64_t> const at = whole_number(take_until(':', text), 10, week_us);
    std::optional<std::uint64_t> const seed = whole_number(text, 16, UINT64_MAX);
    if (name == step_names.end() || !at || !seed) {
        return std::nullopt;
    }
    return VariationStep{
        static_cast<VariationStep::Kind>(name - step_names.begin()),
        broker::Time{} + broker::Duration{static_cast<std::int64_t>(*at) * microsecond_ns}, *seed};
}

}  // namespace

std::string write_variation(const Variation& variation) {
    std::string text;
    for (const VariationStep& step : variation) {
        text += fmt::format("{}{}:{}:{:x}", text.empty() ? "" : "+",
                            step_names.at(static_cast<std::size_t>(step.kind)),
                            step.at.nanoseconds() / microsecond_ns, step.seed);
    }
    return text;
}

std::expected<Variation, std::string> read_variation(std::string_view text) {
    Variation variation;
    for (bool has_more = !text.empty(); has_more;) {
        has_more = text.find('+') != std::string_view::npos;
        std::optional<VariationStep> const step = read_variation_step(take_until('+', text));
        if (!step) {
            return std::unexpected(fmt::format(
                "step {} of the variation is not KIND:MICROSECONDS:SEED", variation.size() + 1));
        }
        if (variation.size() == variation_steps_max) {
            return std::unexpected(
                fmt::format("a variation has at most {} steps", variation_steps_max));
        }
        variation.push_back(*step);
    }
    return variation;
}

}  // namespace brokersim
