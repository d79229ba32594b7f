// Looks for keys of the outermost object, because the file may also be broken. What its strings and
// inner objects hold may be anything.
#include "files/file_kind.h"

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

/// A key of the outermost object, and the text behind its colon.
struct Member {
    std::string_view key;
    std::string_view rest;
};

std::string_view without_blanks(std::string_view text) {
    auto const is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
    return {std::ranges::find_if_not(text, is_blank), text.end()};
}

bool begins_comment(std::string_view text) {
    return text.size() > 1 && text[0] == '/' && (text[1] == '/' || text[1] == '*');
}

/// The text behind the comments and blanks at its beginning.
std::string_view without_comments(std::string_view text) {
    for (text = without_blanks(text); begins_comment(text); text = without_blanks(text)) {
        std::string_view const end = text[1] == '/' ? "\n" : "*/";
        std::size_t const at = text.find(end, 2);
        text.remove_prefix(at == text.npos ? text.size() : at + end.size());
    }
    return text;
}

/// The length of the string that begins here, with its quotes.
std::size_t string_size(std::string_view text) {
    std::size_t at = 1;
    while (at < text.size() && text[at] != '"') {
        at += text[at] == '\\' ? 2U : 1U;
    }
    return std::min(at + 1, text.size());
}

/// The members of the object at the beginning of a text, as far as it is whole.
std::vector<Member> members_of(std::string_view text) {
    std::vector<Member> members;
    int depth = 0;
    while (!text.empty()) {
        char const c = text.front();
        std::size_t size = 1;
        if (c == '"') {
            size = string_size(text);
            std::string_view const after = without_comments(text.substr(size));
            if (depth == 1 && size > 2 && after.starts_with(':')) {
                members.push_back({text.substr(1, size - 2), without_comments(after.substr(1))});
            }
        } else if (c == '{' || c == '[') {
            ++depth;
        } else if ((c == '}' || c == ']') && --depth <= 0) {
            break;
        }
        text = without_comments(text.substr(size));
    }
    return members;
}

FileKind kind_of_object(std::string_view text) {
    std::vector<Member> const members = members_of(text);
    auto const value_of = [&](std::string_view key) {
        auto const found = std::find_if(members.begin(), members.end(),
                                        [&](const Member& one) { return one.key == key; });
        return found == members.end() ? std::string_view{} : found->rest;
    };
    auto const has = [&](std::string_view key) { return !value_of(key).empty(); };
    if (value_of("format").starts_with("\"brokersim-history/")) {
        return FileKind::history;
    }
    // A program for writing letters may have replaced the quotes.
    bool const unquoted = members.empty() && text.find("signature_version") != text.npos;
    if (has("signature_version") || unquoted) {
        return FileKind::bundle;
    }
    if (has("campaign_seed") || has("seeds_per_s") || (has("v") && has("type"))) {
        return FileKind::results;
    }
    bool const is_schema =
        value_of("$schema").substr(0, 60).find("json-schema.org/draft") != std::string_view::npos;
    return is_schema && has("properties") ? FileKind::schema : FileKind::unknown;
}

}  // namespace

FileKind kind_of(std::string_view text) {
    text = without_comments(text);
    auto const has = [&](std::string_view word) { return text.find(word) != text.npos; };
    if (text.starts_with('{')) {
        return kind_of_object(text);
    }
    if (text.starts_with('[')) {
        return has("\"signature\"") ? FileKind::known : FileKind::unknown;
    }
    return text.starts_with("diff --git ") || text.starts_with("--- a/") || has("\n--- a/")
               ? FileKind::patch
               : FileKind::unknown;
}

std::string_view describe(FileKind kind) {
    switch (kind) {
        case FileKind::unknown:
            break;
        case FileKind::history:
            return "a history of clients; `brokersim check` judges it";
        case FileKind::bundle:
            return "the bundle of a finding; `brokersim replay` runs it again";
        case FileKind::results:
            return "written by a campaign; `brokersim report` reads its folder";
        case FileKind::known:
            return "a list of known findings; `brokersim campaign --known` reads it";
        case FileKind::schema:
            return "a schema for editors";
        case FileKind::patch:
            return "a patch; `brokersim mutants run --patch` plants it";
    }
    return "";
}

}  // namespace brokersim
