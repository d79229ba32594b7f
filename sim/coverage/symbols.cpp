// Reads what addr2line prints: for each address a line with it, then two lines for each frame, the
// innermost inlined function first.
#include "sim/coverage/symbols.h"

#include "sim/process/run_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

constexpr std::string_view broker_sources = "broker_core/";
constexpr std::string_view lambda = "operator()";

/// "raft::Raft::step" for "broker::raft::Raft::step(broker::Time, ..)".
std::string short_name(std::string name) {
    for (const char* const outer : {"(anonymous namespace)::", "broker::"}) {
        for (std::size_t at = 0; (at = name.find(outer)) != std::string::npos;) {
            name.erase(at, std::string_view{outer}.size());
        }
    }
    if (name.find(lambda) != std::string::npos) {
        return name;
    }
    name.resize(std::min(name.find('('), name.size()));
    // Names of templates begin with the type that they return.
    std::size_t const template_arguments = name.find('<');
    std::size_t const begin = name.rfind(' ', template_arguments) + 1;
    // Arguments with a parenthesis, such as a lambda, were cut short above.
    bool const is_cut = std::ranges::count(name, '<') > std::ranges::count(name, '>') &&
                        !name.ends_with("operator<");
    return name.substr(begin, is_cut ? template_arguments - begin : std::string::npos);
}

/// Parses one frame of addr2line's output; nullopt if it is not in a .cpp file of the broker.
std::optional<CodePlace> frame_of(const std::string& function, std::string_view at) {
    std::size_t const begin = at.rfind(broker_sources);
    std::size_t const colon = at.rfind(':');
    if (begin == std::string_view::npos || colon == std::string_view::npos || colon < begin) {
        return std::nullopt;
    }
    CodePlace place{short_name(function), std::string{at.substr(begin, colon - begin)}, 0};
    // Parse only the line number: addr2line may print "(discriminator N)" after it.
    std::from_chars(at.data() + colon + 1, at.data() + at.size(), place.line);
    return place.file.ends_with(".cpp") ? std::optional{place} : std::nullopt;
}

/// The lines that each named function of a file spans, as far as they are known.
class Extents {
public:
    void add(const CodePlace& place) {
        auto const [at, fresh] =
            lines_[place.file].try_emplace(place.function, std::pair{place.line, place.line});
        at->second.first = std::min(at->second.first, place.line);
        at->second.second = std::max(at->second.second, place.line);
    }
    /// The name of the smallest function that spans the line; empty if there is none.
    [[nodiscard]] std::string around(const CodePlace& place) const {
        std::string found;
        std::uint32_t least = UINT32_MAX;
        auto const file = lines_.find(place.file);
        if (file == lines_.end()) {
            return found;
        }
        for (const auto& [function, lines] : file->second) {
            bool const inside = lines.first <= place.line && place.line <= lines.second;
            if (inside && lines.second - lines.first < least) {
                least = lines.second - lines.first;
                found = function;
            }
        }
        return found;
    }

private:
    std::map<std::string, std::map<std::string, std::pair<std::uint32_t, std::uint32_t>>> lines_;
};

std::expected<std::string, std::string> ask_addr2line(const char* options,
                                                      const std::string& executable,
                                                      const std::vector<std::uint64_t>& addresses) {
    // The most addresses per call of addr2line, so that they fit on a command line.
    constexpr std::size_t at_once = 32'768;
    std::string printed;
    for (std::size_t first = 0; first < addresses.size(); first += at_once) {
        std::vector<std::string> command = {"addr2line", options, "-e", executable};
        std::size_t const last = std::min(first + at_once, addresses.size());
        for (std::size_t i = first; i < last; ++i) {
            command.push_back(fmt::format("{:#x}", addresses[i]));
        }
        Captured const result = run_captured(command, {.with_errors = false});
        if (result.code != 0) {
            return std::unexpected{
                std::string{"addr2line, of the package binutils, cannot read this program"}};
        }
        printed += result.output;
    }
    return printed;
}

}  // namespace

std::vector<CodePlace> parse_places(const std::string& printed) {
    std::vector<CodePlace> places;
    Extents extents;
    std::istringstream lines{printed};
    for (std::string function; std::getline(lines, function);) {
        if (function.starts_with("0x")) {
            places.emplace_back();
            continue;
        }
        std::string at;
        std::getline(lines, at);
        std::optional<CodePlace> const frame = frame_of(function, at);
        if (!frame || places.empty()) {
            continue;
        }
        if (frame->function.find(lambda) == std::string::npos) {
            extents.add(*frame);
        }
        if (places.back().function.empty()) {
            places.back() = *frame;
        }
    }
    for (CodePlace& place : places) {
        if (place.function.find(lambda) != std::string::npos) {
            place.function = extents.around(place);
        }
    }
    return places;
}

std::expected<std::vector<CodePlace>, std::string> places_of(
    const std::string& executable, const std::vector<std::uint64_t>& addresses) {
    return ask_addr2line("-afCi", executable, addresses).transform(parse_places);
}

std::expected<std::vector<std::vector<CodePlace>>, std::string> lines_of(
    const std::string& executable, const std::vector<std::uint64_t>& addresses) {
    return ask_addr2line("-ai", executable, addresses).transform([](const std::string& printed) {
        std::vector<std::vector<CodePlace>> all;
        std::istringstream lines{printed};
        for (std::string line; std::getline(lines, line);) {
            if (line.starts_with("0x")) {
                all.emplace_back();
            } else if (std::optional<CodePlace> frame = frame_of("", line); frame && !all.empty()) {
                all.back().push_back(std::move(*frame));
            }
        }
        return all;
    });
}

}  // namespace brokersim
