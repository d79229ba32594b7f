// What an enumeration finds, whether it crashes a log or a cluster.
//
// A state names one crash: its instant, and what it leaves on the disks. No run is forked. Each
// state is played from the beginning, so that a user can play it alone, by its name.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

/// The most records of a scenario that can be enumerated.
inline constexpr std::uint64_t records_max = 64;

/// The result of one state.
struct Played {
    std::string code;  // of the finding; empty: none
    std::string text;  // without a finding: why the state is inconclusive; empty if it is sound
    std::vector<std::string> story = {};
};

struct Finding {
    std::string code;
    std::uint64_t states = 0;  // how many show it
    std::string state = {};    // the name of a simplest one
    std::string text = {};
};

/// Counts the states by their finding, and keeps the first one of each. A State has text() and
/// simpler(), which lists the states that differ from it in one simpler choice.
template <class State>
class Findings {
public:
    void add(std::string_view code, const State& state) {
        auto found = std::ranges::find(findings_, code, &Finding::code);
        if (found == findings_.end()) {
            found = findings_.insert(found, Finding{std::string{code}});
            firsts_.push_back(state);
        }
        ++found->states;
    }

    /// Simplifies each first state for as long as it shows its finding. play: takes a state, and
    /// returns nullopt if that does not exist.
    template <class Play>
    std::vector<Finding> shrink(const Play& play) && {
        for (auto [finding, state] : std::views::zip(findings_, firsts_)) {
            auto const shows = [&](const State& other) {
                std::optional<Played> const played = play(other);
                bool const is_same = played && played->code == finding.code;
                finding.text = is_same ? played->text : finding.text;
                return is_same;
            };
            finding.text = "it was not reproduced";
            for (std::vector<State> tries{state};;) {
                auto const simpler = std::ranges::find_if(tries, shows);
                if (simpler == tries.end()) {
                    break;
                }
                state = *simpler;
                tries = state.simpler();
            }
            finding.state = state.text();
        }
        return std::move(findings_);
    }

private:
    std::vector<Finding> findings_;
    std::vector<State> firsts_;
};

/// Counts `digits` up like an odometer, each below its base. Returns false after the last value.
inline bool count_up(std::vector<std::uint32_t>& digits, const std::vector<std::uint32_t>& bases) {
    for (auto [digit, base] : std::views::zip(digits, bases)) {
        if (++digit < base) {
            return true;
        }
        digit = 0;
    }
    return false;
}

// Helpers for the names of states. They accept any text: a parser prints its result, and refuses a
// name that differs from that.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    for (auto const part : std::views::split(text, separator)) {
        parts.emplace_back(part);
    }
    return parts;
}
inline std::string_view after_letter(std::string_view text) {
    return text.substr(text.empty() ? 0 : 1);
}
inline std::uint32_t number_in(std::string_view text) {
    std::uint32_t number = 0;
    (void)std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

}  // namespace brokersim::enumeration
