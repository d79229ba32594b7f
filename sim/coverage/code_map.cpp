// Asks addr2line about the start of each block, and about every few bytes behind it. For each
// address that prints a line with it, then two lines for each frame, the innermost first.
#include "sim/coverage/code_map.h"

#include "files/installation.h"
#include "files/text_input.h"
#include "sim/coverage/coverage.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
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

std::string ask_addr2line(const char* options, const std::string& executable,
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
            fail_with(ExitCode::environment,
                      "addr2line, of the package binutils, cannot read this program");
        }
        printed += result.output;
    }
    return printed;
}

using FileAndLine = std::pair<std::string, std::uint32_t>;

/// The blocks that have code of each line. The code of a block reaches to the next block.
std::map<FileAndLine, std::set<std::uint64_t>> blocks_by_line(
    const std::vector<std::uint64_t>& blocks) {
    constexpr std::uint64_t stride = 3;       // few instructions are shorter
    constexpr std::uint64_t block_max = 400;  // beyond that lies code without coverage
    constexpr std::uint64_t callback_bytes = 4;
    std::vector<std::uint64_t> addresses;
    std::vector<std::uint64_t> owners;
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        std::uint64_t const next = i + 1 < blocks.size() ? blocks[i + 1] : UINT64_MAX;
        std::uint64_t const end = std::min(next - callback_bytes, blocks[i] + block_max);
        for (std::uint64_t address = blocks[i]; address < end; address += stride) {
            addresses.push_back(address);
            owners.push_back(blocks[i]);
        }
    }
    auto const lines = lines_of(own_executable(), addresses);

    std::map<FileAndLine, std::set<std::uint64_t>> found;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        for (const CodePlace& place : lines[i]) {
            found[{place.file, place.line}].insert(owners.at(i));
        }
    }
    return found;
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

std::vector<CodePlace> places_of(const std::string& executable,
                                 const std::vector<std::uint64_t>& addresses) {
    return parse_places(ask_addr2line("-afCi", executable, addresses));
}

std::vector<std::vector<CodePlace>> lines_of(const std::string& executable,
                                             const std::vector<std::uint64_t>& addresses) {
    std::vector<std::vector<CodePlace>> all;
    std::istringstream lines{ask_addr2line("-ai", executable, addresses)};
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("0x")) {
            all.emplace_back();
        } else if (std::optional<CodePlace> frame = frame_of("", line); frame && !all.empty()) {
            all.back().push_back(std::move(*frame));
        }
    }
    return all;
}

CodeMap map_own_code() {
    std::vector<std::uint64_t> const blocks = all_block_addresses();
    auto const places = places_of(own_executable(), blocks);
    auto const lines = blocks_by_line(blocks);
    std::map<FileAndLine, std::string> beginnings;
    for (const CodePlace& place : places) {
        // Static initialisers have run before any run begins.
        if (!place.function.empty() && !place.function.starts_with("_GLOBAL__")) {
            beginnings.try_emplace({place.file, place.line}, place.function);
        }
    }
    CodeMap map;
    for (const auto& [at, of_line] : lines) {
        auto const next = beginnings.lower_bound(at);
        bool const begins = next != beginnings.end() && next->first == at;
        // The head of a function has code that precedes its first block, and seems to belong to the
        // last block of another function.
        bool const is_within = next != beginnings.end() && !map.empty() &&
                               next->first.first == at.first && map.back().place.file == at.first &&
                               map.back().place.function == next->second;
        if (begins || is_within) {
            map.push_back(
                {{next->second, at.first, at.second}, begins, {of_line.begin(), of_line.end()}});
        }
    }
    return map;
}

std::string write_code_map(const CodeMap& map) {
    std::string text;
    for (const CodeLine& line : map) {
        text += fmt::format("{} {} {:d} {} {} {}\n", line.place.file, line.place.line,
                            line.begins_block, line.blocks.size(), fmt::join(line.blocks, " "),
                            line.place.function);
    }
    return text;
}

std::expected<CodeMap, std::string> parse_code_map(const std::string& text) {
    CodeMap map;
    std::istringstream words{text};
    std::size_t count = 0;
    for (CodeLine line;
         words >> line.place.file >> line.place.line >> line.begins_block >> count;) {
        for (std::uint64_t address = 0; line.blocks.size() < count && words >> address;) {
            line.blocks.push_back(address);
        }
        if (!std::getline(words >> std::ws, line.place.function)) {
            break;
        }
        map.push_back(std::exchange(line, {}));
    }
    if (map.empty() || std::cmp_not_equal(map.size(), std::ranges::count(text, '\n'))) {
        return std::unexpected{"it is empty or damaged"};
    }
    return map;
}

CodeMap code_map_of(const std::string& executable) {
    std::filesystem::path const folder = installed_files().empty()
                                             ? std::filesystem::path{executable}.parent_path()
                                             : std::filesystem::path{installed_files()};
    std::string const path =
        (folder / std::filesystem::path{executable}.filename()).string() + ".map";
    std::string const text = value_or_fail(read_text(path), ExitCode::unsupported, path).text;
    return value_or_fail(parse_code_map(text), ExitCode::unsupported, path);
}

}  // namespace brokersim
