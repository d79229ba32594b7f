// Counts the lines of each hunk.
#include "sim/coverage/changed_lines.h"

#include "files/text_input.h"
#include "sim/process/run_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <sstream>
#include <tuple>

namespace brokersim {
namespace {

/// Whether a line of a diff, behind its sign, is more than a comment. A brace that moves is a
/// change.
bool has_code(std::string_view line) {
    return line.substr(1, line.find("//") - 1).find_first_not_of(" \t\r") != std::string_view::npos;
}

std::expected<std::string, std::string> git_output(const std::string& root,
                                                   std::vector<std::string> words) {
    words.insert(words.begin(), {"git", "-C", root});
    words.insert(words.end(), {"--", "broker_core"});
    Captured const git = run_captured(words);
    if (git.code != 0) {
        return std::unexpected(git.output.empty() ? "git is not installed"
                                                  : git.output.substr(0, git.output.find('\n')));
    }
    return git.output;
}

std::vector<std::string> lines_of_file(const std::string& root, const std::string& file) {
    auto const read = read_text(root + "/" + file);
    std::istringstream text{read ? read->text : ""};
    std::vector<std::string> lines;
    for (std::string line; std::getline(text, line);) {
        lines.push_back(line);
    }
    return lines;
}

/// The line of the map that stands for this one; nullptr: none. source: the lines of the file.
const CodeLine* code_of(const std::string& file, std::uint32_t line, const CodeMap& map,
                        const std::vector<std::string>& source) {
    auto const next = std::ranges::upper_bound(
        map, std::tie(file, line), {},
        [](const CodeLine& each) { return std::tie(each.place.file, each.place.line); });
    if (next == map.begin() || std::prev(next)->place.file != file) {
        return nullptr;
    }
    const CodeLine& last = *std::prev(next);
    // Behind the last code of a function, an empty line or one without indentation ends it.
    bool const is_in_its_end =
        last.place.line > 0 && line <= source.size() &&
        std::all_of(source.begin() + last.place.line - 1, source.begin() + line - 1,
                    [](const std::string& text) { return text.starts_with(' '); });
    return last.place.line == line || is_in_its_end ||
                   (next != map.end() && next->place.function == last.place.function)
               ? &last
               : nullptr;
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

std::expected<ChangedLines, std::string> changed_since(const std::string& commit,
                                                       const std::string& root) {
    auto const diff = git_output(
        root, {"diff", "--no-color", "--no-ext-diff", "--unified=1", "--end-of-options", commit});
    auto const untracked = git_output(root, {"ls-files", "--others", "--exclude-standard"});
    if (!diff || !untracked) {
        return std::unexpected(diff ? untracked.error() : diff.error());
    }
    ChangedLines changed = changed_in(*diff, DiffSide::after);
    std::istringstream files{*untracked};
    for (std::string file; std::getline(files, file);) {
        for (std::uint32_t number = 1; const std::string& line : lines_of_file(root, file)) {
            if (has_code("+" + line)) {
                changed[file].insert(number);
            }
            ++number;
        }
    }
    return changed;
}

CodeOfChanges code_of_changes(const ChangedLines& changed, const CodeMap& map,
                              const std::string& root) {
    CodeOfChanges found;
    for (const auto& [file, lines] : changed) {
        std::vector<std::string> const source = lines_of_file(root, file);
        for (std::uint32_t const line : lines) {
            if (const CodeLine* const code = code_of(file, line, map, source)) {
                found.code.insert(code);
            } else {
                found.unmeasured[file].insert(line);
            }
        }
    }
    return found;
}

std::string text_of(const ChangedLines& changed) {
    std::vector<std::string> files;
    for (const auto& [file, lines] : changed) {
        std::vector<std::string> ranges;
        for (std::uint32_t const first : lines) {
            if (!lines.contains(first - 1)) {
                std::uint32_t last = first;
                while (lines.contains(last + 1)) {
                    ++last;
                }
                ranges.push_back(last == first ? std::to_string(first)
                                               : fmt::format("{}-{}", first, last));
            }
        }
        files.push_back(fmt::format("{}:{}", file, fmt::join(ranges, ",")));
    }
    return fmt::to_string(fmt::join(files, " "));
}

}  // namespace brokersim
