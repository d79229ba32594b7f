// Reads the header by a table of keys, and the diff line by line.
#include "sim/planted/patch_file.h"

#include "files/text_input.h"
#include "sim/process/exit_code.h"
#include "sim/process/run_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <map>
#include <sstream>

namespace brokersim {
namespace {

namespace files = std::filesystem;

constexpr std::size_t changed_lines_max = 20;
constexpr std::array<std::string_view, 8> required = {"id",    "title",   "story",     "source",
                                                      "needs", "trigger", "detectors", "tier"};
constexpr std::array<std::string_view, 3> optional = {"budget", "scenario", "canary"};
constexpr std::array<std::string_view, 4> joined = {"title", "story", "source", "trigger"};
constexpr std::array<std::string_view, 5> tier_names = {"smoke", "nightly", "directed", "dialogue",
                                                        "impossible"};

using Keys = std::map<std::string, std::string, std::less<>>;

/// Parses one line of the header into `keys`. Returns an error text, or "".
std::string add_line(Keys& keys, std::string_view line) {
    std::size_t const colon = line.find(": ");
    if (!line.starts_with("# ") || colon == std::string_view::npos || colon + 2 >= line.size()) {
        return fmt::format("not a header line: {}", line);
    }
    std::string const key{line.substr(2, colon - 2)};
    std::string const value{line.substr(colon + 2)};
    if (!std::ranges::contains(required, key) && !std::ranges::contains(optional, key)) {
        return fmt::format("unknown key {}", key);
    }
    auto const [at, added] = keys.emplace(key, value);
    if (!added && !std::ranges::contains(joined, key)) {
        return fmt::format("{} is given twice", key);
    }
    if (!added) {
        at->second += " " + value;
    }
    return "";
}

std::vector<std::string> words_of(const std::string& text) {
    std::vector<std::string> words;
    std::istringstream stream{text};
    for (std::string word; stream >> word;) {
        if (word != "-") {
            words.push_back(word);
        }
    }
    return words;
}

std::string fill(PatchFile& patch, Keys& keys, Origin origin) {
    for (std::string_view const key : required) {
        if (!keys.contains(key) && origin == Origin::catalogue) {
            return fmt::format("{} is missing", key);
        }
    }
    patch.id = origin == Origin::catalogue ? keys["id"] : "";
    patch.title = keys.contains("title") ? keys["title"] : patch.name;
    patch.story = keys["story"];
    patch.source = keys["source"];
    patch.needs = words_of(keys["needs"]);
    patch.trigger = keys["trigger"];
    patch.is_canary = origin == Origin::catalogue && keys.contains("canary");
    patch.detectors = words_of(keys["detectors"]);
    patch.scenario = keys["scenario"] == "swarm" ? "" : keys["scenario"];
    if (std::string const tier = keys["tier"]; !tier.empty()) {
        const auto* const at = std::ranges::find(tier_names, tier);
        if (at == tier_names.end()) {
            return fmt::format(
                "tier {} is not one of smoke, nightly, directed, dialogue, impossible", tier);
        }
        patch.tier = static_cast<Tier>(at - tier_names.begin());
    }
    if (std::string const text = keys["budget"]; !text.empty()) {
        std::uint64_t budget = 0;
        const char* const end = text.data() + text.size();
        auto const [at, error] = std::from_chars(text.data(), end, budget);
        if (error != std::errc{} || at != end || budget == 0) {
            return fmt::format("budget {} is not a number of seeds", text);
        }
        patch.budget = budget;
    }
    if (patch.tier == Tier::directed && patch.scenario.empty()) {
        return "a directed mutant must name its scenario";
    }
    return "";
}

/// The path in a line "--- a/PATH", including the "a/". Adds that prefix if it is missing, as with
/// `git diff --no-prefix`.
std::string name_in(const std::string& line) {
    std::string name = line.substr(4, line.find('\t') - 4);
    name.erase(name.find_last_not_of(' ') + 1);
    return name.starts_with("broker_core/") ? "a/" + name : name;
}

/// Sets patch.target and validates the diff. Returns an error text, or "".
std::string read_diff(PatchFile& patch, const std::vector<std::string>& lines) {
    std::vector<std::string> old_names;
    std::vector<std::string> new_names;
    std::size_t changed = 0;
    for (const std::string& line : lines) {
        if (line.starts_with("--- ")) {
            old_names.push_back(name_in(line));
        } else if (line.starts_with("+++ ")) {
            new_names.push_back(name_in(line));
        } else if (line.starts_with("+") || line.starts_with("-")) {
            ++changed;
        }
    }
    bool const one = old_names.size() == 1 && new_names.size() == 1 && old_names[0].size() > 2 &&
                     new_names[0].size() > 2 && old_names[0].substr(2) == new_names[0].substr(2);
    if (!one) {
        return "it must change exactly one existing file, as --- a/PATH and +++ b/PATH";
    }
    patch.target = old_names[0].substr(2);
    bool const allowed = patch.target.starts_with("broker_core/") &&
                         patch.target.ends_with(".cpp") &&
                         !patch.target.starts_with("broker_core/posix/") &&
                         patch.target.find("..") == std::string::npos;
    if (!allowed) {
        return fmt::format("{} is not a .cpp of broker_core outside posix", patch.target);
    }
    if (changed > changed_lines_max) {
        return fmt::format("{} changed lines, at most {}", changed, changed_lines_max);
    }
    return "";
}

}  // namespace

std::string_view name_of(Tier tier) {
    return tier_names.at(static_cast<std::size_t>(tier));
}

std::uint64_t PatchFile::seeds_max() const {
    constexpr std::uint64_t few = 10;
    constexpr std::uint64_t many = 10'000;
    return budget.value_or(tier == Tier::nightly ? many : few);
}

std::expected<PatchFile, std::string> parse_patch(const std::string& path, std::string_view text,
                                                  Origin origin) {
    PatchFile patch;
    patch.path = path;
    patch.name = files::path{path}.stem().string();
    Keys keys;
    std::vector<std::string> diff;
    std::istringstream stream{std::string{text}};
    for (std::string line; std::getline(stream, line);) {
        if (diff.empty() && !line.starts_with("--- ")) {
            std::string const wrong = add_line(keys, line);
            if (!wrong.empty() && origin == Origin::catalogue) {
                return std::unexpected(wrong);
            }
        } else {
            diff.push_back(line);
        }
    }
    for (const std::string& line : diff) {
        patch.diff += line + "\n";
    }
    std::string wrong = fill(patch, keys, origin);
    wrong = wrong.empty() ? read_diff(patch, diff) : wrong;
    if (!wrong.empty()) {
        return std::unexpected(wrong);
    }
    return patch;
}

PatchFile read_patch(const std::string& path, Origin origin) {
    constexpr SizeLimit patch_limit{std::size_t{1} << 24U};
    Text const read = value_or_fail(read_text(path, patch_limit), ExitCode::scenario,
                                    path + ": it cannot be read");
    return value_or_fail(parse_patch(path, read.text, origin), ExitCode::scenario, path);
}

std::string stale_reason(const PatchFile& patch, const std::string& root) {
    files::path const target = files::path{root} / patch.target;
    if (!files::is_regular_file(target)) {
        return fmt::format("there is no {}", patch.target);
    }

    // With fuzz, `patch` would silently accept changed context.
    Captured const tried = run_captured(
        {"patch", "--fuzz=0", "--dry-run", "--force", target.string()}, {.input = patch.diff});
    if (tried.code == 0) {
        return "";
    }
    std::string hunks;
    std::istringstream stream{tried.output};
    for (std::string line; std::getline(stream, line);) {
        if (line.find("FAILED") != std::string::npos) {
            hunks += (hunks.empty() ? "" : "; ") + line;
        }
    }
    return fmt::format("it does not apply to {}: {}", patch.target,
                       hunks.empty() ? tried.output : hunks);
}

}  // namespace brokersim
