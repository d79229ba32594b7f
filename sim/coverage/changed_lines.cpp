// Counts the lines of each hunk.
#include "sim/coverage/changed_lines.h"

#include "sim/process/run_program.h"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <tuple>

namespace brokersim {
namespace {

/// Whether a line of a diff, behind its sign, is more than a comment or punctuation.
bool has_code(std::string_view line) {
    line = line.substr(1, line.find("//") - 1);
    return std::ranges::any_of(line, [](char each) {
        return (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z') ||
               (each >= '0' && each <= '9');
    });
}

}  // namespace

ChangedLines changed_in(std::string_view diff, DiffSide side) {
    char const own = side == DiffSide::before ? '-' : '+';
    ChangedLines changed;
    std::string file;
    std::uint32_t next = 0;  // the number of the side's next line
    bool has_gap = false;
    bool has_own = false;
    std::istringstream lines{std::string{diff} + "\n"};
    for (std::string line; std::getline(lines, line);) {
        bool const is_head = line.starts_with("--- ") || line.starts_with("+++ ");
        bool const is_change = !is_head && (line.starts_with('-') || line.starts_with('+'));
        if (!is_change) {
            if (has_gap && !has_own && !file.empty()) {
                changed[file].insert(next - 1);
            }
            has_gap = has_own = false;
        }
        if (is_head) {
            std::size_t const begin = std::min(line.find("broker_core/"), line.size());
            file = line[0] == own ? line.substr(begin, line.find('\t') - begin) : file;
        } else if (line.starts_with("@@ ")) {
            std::size_t const sign = std::min(line.find(own), line.size() - 1);
            std::from_chars(line.data() + sign + 1, line.data() + line.size(), next);
        } else if (line.starts_with(own)) {
            if (has_code(line) && !file.empty()) {
                changed[file].insert(next);
                has_own = true;
            }
            ++next;
        } else if (is_change) {
            has_gap = has_gap || has_code(line);
        } else if (!line.starts_with('\\')) {
            ++next;
        }
    }
    return changed;
}

tl::expected<ChangedLines, std::string> changed_since(const std::string& commit,
                                                      const std::string& root) {
    Captured const diff =
        run_captured({"git", "-C", root, "diff", "--no-color", "--no-ext-diff", "--unified=1",
                      "--end-of-options", commit, "--", "broker_core"});
    if (diff.code != 0) {
        return tl::unexpected(diff.output.empty() ? "git is not installed"
                                                  : diff.output.substr(0, diff.output.find('\n')));
    }
    return changed_in(diff.output, DiffSide::after);
}

std::set<const CodeLine*> code_of_changes(const ChangedLines& changed, const CodeMap& map) {
    std::set<const CodeLine*> code;
    for (const auto& [file, lines] : changed) {
        for (std::uint32_t const line : lines) {
            auto const next = std::ranges::upper_bound(
                map, std::tie(file, line), {},
                [](const CodeLine& each) { return std::tie(each.place.file, each.place.line); });
            if (next == map.begin() || std::prev(next)->place.file != file) {
                continue;
            }
            const CodeLine& last = *std::prev(next);
            if (last.place.line == line ||
                (next != map.end() && next->place.function == last.place.function)) {
                code.insert(&last);
            }
        }
    }
    return code;
}

}  // namespace brokersim
