// Asks addr2line about the start of each block, and about every few bytes behind it.
#include "sim/coverage/code_map.h"

#include "files/installation.h"
#include "files/text_input.h"
#include "sim/coverage/coverage.h"
#include "sim/process/own_executable.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>
#include <utility>

namespace brokersim {
namespace {

using FileAndLine = std::pair<std::string, std::uint32_t>;

/// The blocks that have code of each line. The code of a block reaches to the next block.
std::expected<std::map<FileAndLine, std::set<std::uint64_t>>, std::string> blocks_by_line(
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
    if (!lines) {
        return std::unexpected(lines.error());
    }
    std::map<FileAndLine, std::set<std::uint64_t>> found;
    for (std::size_t i = 0; i < lines->size(); ++i) {
        for (const CodePlace& place : (*lines)[i]) {
            found[{place.file, place.line}].insert(owners.at(i));
        }
    }
    return found;
}

}  // namespace

std::expected<CodeMap, std::string> map_own_code() {
    std::vector<std::uint64_t> const blocks = all_block_addresses();
    auto const places = places_of(own_executable(), blocks);
    auto const lines = blocks_by_line(blocks);
    if (!places || !lines) {
        return std::unexpected(places ? lines.error() : places.error());
    }
    std::map<FileAndLine, std::string> beginnings;
    for (const CodePlace& place : *places) {
        // Static initialisers have run before any run begins.
        if (!place.function.empty() && !place.function.starts_with("_GLOBAL__")) {
            beginnings.try_emplace({place.file, place.line}, place.function);
        }
    }
    CodeMap map;
    for (const auto& [at, of_line] : *lines) {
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
        return std::unexpected(std::string{"it is empty or damaged"});
    }
    return map;
}

std::expected<CodeMap, std::string> code_map_of(const std::string& executable) {
    std::filesystem::path const folder = installed_files().empty()
                                             ? std::filesystem::path{executable}.parent_path()
                                             : std::filesystem::path{installed_files()};
    std::string const path =
        (folder / std::filesystem::path{executable}.filename()).string() + ".map";
    auto const read = read_text(path);
    auto map = read ? parse_code_map(read->text) : std::unexpected(read.error());
    return map ? std::move(map) : std::unexpected(fmt::format("{}: {}", path, map.error()));
}

}  // namespace brokersim
