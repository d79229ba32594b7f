// Reads files, follows `extends`, and merges trees.
#include "scenarios/src/format/extends.h"

#include "files/file_kind.h"
#include "scenarios/src/format/library.h"
#include "scenarios/src/syntax/comments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t deepest_chain = 8;
/// Maximum files of one scenario; limits cases in which many files extend the same bases.
constexpr std::size_t files_at_most = 64;

constexpr std::array<std::string_view, 11> not_inherited = {
    "$schema", "format",  "name",   "why",         "comment", "covers",
    "tags",    "extends", "matrix", "regressions", "weight"};

bool merges(const JsonValue& base, const JsonValue& own) {
    return base.is(JsonValue::Kind::object) && own.is(JsonValue::Kind::object) &&
           !is_distribution(base) && !is_distribution(own);
}

/// Whether two values are equal, whatever the order of members.
bool same(const JsonValue& a, const JsonValue& b) {
    if (a.kind != b.kind || a.boolean != b.boolean || a.text != b.text ||
        a.items.size() != b.items.size() || a.members.size() != b.members.size()) {
        return false;
    }
    for (std::size_t i = 0; i < a.items.size(); ++i) {
        if (!same(a.items[i], b.items[i])) {
            return false;
        }
    }
    return std::all_of(a.members.begin(), a.members.end(), [&](const JsonMember& member) {
        const JsonMember* const other = b.find(member.key);
        return other != nullptr && same(member.value, other->value);
    });
}

/// Whether a later entry of `extends` restores the value of a shared ancestor that an earlier entry
/// had overridden. Files are numbered as they are read: a file before its bases, and bases from
/// left to right.
bool reverts(const Findings& findings, const JsonMember& earlier, const JsonMember& later) {
    auto const file = findings.files.begin() + later.key_span.file;
    return earlier.key_span.file < later.key_span.file &&
           std::ranges::find(findings.files.begin(), file, file->path, &SourceFile::path) != file;
}

/// Merges `own` into `base`; both are objects.
void merge(Findings& findings, JsonValue& base, JsonValue own, const std::string& pointer) {
    std::map<std::string, std::size_t, std::less<>> index;
    for (std::size_t i = 0; i < base.members.size(); ++i) {
        index.emplace(base.members[i].key, i);
    }
    std::vector<std::string> deleted;
    base.span = own.span;
    for (JsonMember& member : own.members) {
        std::string const at = pointer_to(pointer, member.key);
        auto const found = index.find(member.key);
        if (member.value.is(JsonValue::Kind::null)) {
            if (found == index.end()) {
                findings.error(member.value.span, at, "SCN214",
                               "null deletes an inherited key, but this one is not inherited",
                               "remove the key");
            } else {
                deleted.push_back(member.key);
            }
        } else if (found != index.end() &&
                   merges(base.members[found->second].value, member.value)) {
            merge(findings, base.members[found->second].value, std::move(member.value), at);
        } else {
            JsonValue value = std::move(member.value);
            if (value.is(JsonValue::Kind::object) && !is_distribution(value)) {
                JsonValue fresh;
                fresh.kind = JsonValue::Kind::object;
                merge(findings, fresh, std::move(value), at);
                value = std::move(fresh);
            }
            if (found != index.end()) {
                if (member.key_span.file == 0 && same(base.members[found->second].value, value)) {
                    findings.warn(member.value.span, at, "SCN107",
                                  "this repeats the inherited value",
                                  "remove the key, unless it shall stay when the base changes");
                }
                if (const JsonMember& earlier = base.members[found->second];
                    reverts(findings, earlier, member) && !same(earlier.value, value)) {
                    findings.warn(
                        earlier.value.span, at, "SCN109",
                        "this has no effect: a later base inherits another value",
                        "name this base last, or repeat the value in the file that extends both");
                }
                base.members[found->second] = {member.key, member.key_span, std::move(value)};
            } else {
                base.members.push_back({std::move(member.key), member.key_span, std::move(value)});
            }
        }
    }
    if (!deleted.empty()) {
        std::sort(deleted.begin(), deleted.end());
        std::erase_if(base.members, [&](const JsonMember& member) {
            return std::binary_search(deleted.begin(), deleted.end(), member.key);
        });
    }
}

/// Returns the root folder of the repository that contains `path`, or "".
fs::path repository_of(const fs::path& path) {
    std::error_code ignored;
    for (fs::path folder = fs::absolute(path, ignored).lexically_normal().parent_path();
         folder != folder.root_path(); folder = folder.parent_path()) {
        if (fs::exists(folder / ".git", ignored)) {
            return folder;
        }
    }
    return {};
}

bool is_inside(const fs::path& path, const fs::path& folder) {
    std::error_code ignored;
    fs::path const relative =
        fs::absolute(path, ignored).lexically_normal().lexically_relative(folder);
    return folder.empty() || (!relative.empty() && *relative.begin() != "..");
}

/// Whether an entry of `extends` can be the name of a library scenario, such as
/// "base-three-brokers", rather than a path.
bool is_name(const std::string& text) {
    return !text.empty() && text.find_first_of("/.@") == std::string::npos;
}

/// Looks for a base of the file `from` in the library, unless it is a path.
FoundScenarios find_by_name(const std::string& from, const std::string& written) {
    return is_name(written) && !is_file(path_beside(from, written))
               ? find_scenario(written, library_roots())
               : FoundScenarios{};
}

std::vector<JsonValue const*> paths_of(const JsonValue& value) {
    std::vector<JsonValue const*> paths;
    if (value.is(JsonValue::Kind::list)) {
        for (const JsonValue& item : value.items) {
            paths.push_back(&item);
        }
    } else {
        paths.push_back(&value);
    }
    return paths;
}

class Loader {
public:
    explicit Loader(Findings& findings) : findings_{findings} {}

    std::optional<JsonValue> load(const std::string& path, const std::optional<std::string>& text) {
        auto const file = static_cast<std::uint32_t>(findings_.files.size());
        findings_.files.push_back({path, ""});
        if (text) {
            findings_.files[file].text = *text;
        } else {
            std::expected<Text, std::string> read = text_of_file(path);
            if (!read) {
                findings_.error({.file = file}, "", "SCN213", "the file cannot be read",
                                std::move(read.error()));
                return std::nullopt;
            }
            findings_.files[file].text = std::move(read->text);
        }
        if (std::string_view const other = describe(kind_of(findings_.files[file].text));
            !other.empty()) {
            findings_.error({.file = file}, "", "SCN213",
                            fmt::format("this is no scenario, but {}", other));
            return std::nullopt;
        }
        JsonDocument document = read(path, file);
        for (JsonError& error : document.errors) {
            findings_.error(error.span, "", std::move(error.code), std::move(error.message),
                            std::move(error.help));
        }
        if (!document.root) {
            return std::nullopt;
        }
        if (!document.root->is(JsonValue::Kind::object)) {
            findings_.error(
                document.root->span, "", "SCN012",
                fmt::format("a scenario is an object, not {}", describe(document.root->kind)));
            return std::nullopt;
        }
        return with_bases(path, std::move(*document.root));
    }

private:
    /// Accepts comments in every file, but warns at the first one if the file name promises plain
    /// JSON.
    JsonDocument read(const std::string& path, std::uint32_t file) {
        const SourceFile& source = findings_.files[file];
        JsonDocument document = read_json(source, file, true);
        std::optional<Span> const comment = document.root && fs::path{path}.extension() != ".jsonc"
                                                ? first_comment(source.text, file)
                                                : std::nullopt;
        if (comment) {
            findings_.warn(*comment, "", "SCN101",
                           "a comment in a .json file: other JSON tools reject the file",
                           "write it as \"comment\", or name the file .jsonc");
        }
        return document;
    }

    std::optional<JsonValue> with_bases(const std::string& path, JsonValue own) {
        JsonValue merged;
        merged.kind = JsonValue::Kind::object;
        chain_.push_back(fs::path{path}.lexically_normal().string());
        bool good = true;
        if (const JsonMember* const extends = own.find("extends")) {
            for (const JsonValue* item : paths_of(extends->value)) {
                good = load_base(path, *item, merged) && good;
            }
        }
        chain_.pop_back();
        if (!good) {
            return std::nullopt;
        }
        merge(findings_, merged, std::move(own), "");
        return merged;
    }

    bool load_base(const std::string& path, const JsonValue& item, JsonValue& merged) {
        auto const refuse = [&](std::string code, std::string message, std::string help = "") {
            findings_.error(item.span, "/extends", std::move(code), std::move(message),
                            std::move(help));
            return false;
        };
        if (!item.is(JsonValue::Kind::string)) {
            return refuse("SCN012", fmt::format("expected a path, not {}", describe(item.kind)));
        }
        if (fs::path{item.text}.is_absolute()) {
            return refuse("SCN213", "the path must be relative to this file");
        }
        std::string base = path_beside(path, item.text);
        std::error_code ignored;
        FoundScenarios const in_library = find_by_name(path, item.text);
        if (!in_library.paths.empty()) {
            base = in_library.paths.front();
        } else if (!is_inside(base, repository_of(path))) {
            return refuse("SCN213", "the path is outside the repository");
        }
        if (std::find(chain_.begin(), chain_.end(), base) != chain_.end()) {
            return refuse("SCN213", fmt::format("{} extends itself", json_quoted(item.text)));
        }
        if (chain_.size() >= deepest_chain || findings_.files.size() >= files_at_most) {
            return refuse(
                "SCN213",
                fmt::format(
                    "the chain of extended files is deeper than {}, or has more than {} files",
                    deepest_chain, files_at_most));
        }
        if (!fs::is_regular_file(base, ignored)) {
            return refuse("SCN213", fmt::format("there is no file {}", json_quoted(item.text)),
                          in_library.error);
        }
        std::optional<JsonValue> tree = load(base, std::nullopt);
        if (!tree) {
            return false;
        }
        std::erase_if(tree->members, [](const JsonMember& member) {
            return std::find(not_inherited.begin(), not_inherited.end(), member.key) !=
                   not_inherited.end();
        });
        merge(findings_, merged, std::move(*tree), "");
        return true;
    }

    Findings& findings_;
    std::vector<std::string> chain_;
};

}  // namespace

bool is_distribution(const JsonValue& value) {
    return value.find("uniform") != nullptr || value.find("log_uniform") != nullptr ||
           value.find("exponential") != nullptr || value.find("choice") != nullptr ||
           value.find("in_turn") != nullptr;
}

std::optional<JsonValue> load_tree(Findings& findings, const std::string& path,
                                   const std::optional<std::string>& text) {
    return Loader{findings}.load(path, text);
}

std::string with_paths_of_bases(const SourceFile& file) {
    std::optional<JsonValue> const root = read_json(file, 0, true).root;
    const JsonMember* const extends = root ? root->find("extends") : nullptr;
    if (extends == nullptr) {
        return file.text;
    }
    std::error_code ignored;
    fs::path const folder = fs::absolute(file.path, ignored).lexically_normal().parent_path();
    std::string text = file.text;
    std::vector<const JsonValue*> items = paths_of(extends->value);
    std::ranges::reverse(items);  // edits from the end keep earlier text positions valid
    for (const JsonValue* const item : items) {
        FoundScenarios const found = find_by_name(file.path, item->text);
        if (found.paths.empty()) {
            continue;
        }
        fs::path const base = fs::absolute(found.paths.front(), ignored).lexically_normal();
        const Span& span = item->span;
        std::size_t const begin = byte_at(text, span.line, span.column);
        text.replace(begin, byte_at(text, span.line, span.column + span.length) - begin,
                     json_quoted(base.lexically_relative(folder).string()));
    }
    return text;
}

std::string path_written_in(const std::string& from, const std::string& path) {
    return fs::path{path}.lexically_relative(fs::path{from}.parent_path()).generic_string();
}

std::string file_name_of(const std::string& path) {
    return fs::path{path}.filename().string();
}

std::string stem_of(const std::string& path) {
    return fs::path{path}.stem().string();
}

bool is_file(const std::string& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored);
}

std::expected<Text, std::string> text_of_file(const std::string& path) {
    if (!is_file(path)) {
        return std::unexpected(std::string{"there is no such file"});
    }
    // One byte more than allowed, so that the JSON reader detects that the file is too long.
    auto read = read_text(path, max_document_bytes + 1);
    if (std::string canary = read && path.ends_with(".patch") ? canary_of(path, read->text) : "";
        !canary.empty()) {
        read->text = std::move(canary);
    }
    return read;
}

std::string path_beside(const std::string& from, const std::string& written) {
    return (fs::path{from}.parent_path() / written).lexically_normal().string();
}

}  // namespace brokersim
