// Calls nlohmann's parser, and passes its messages on.
#include "files/json_text.h"

#include "files/escape.h"
#include "files/glib.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

namespace brokersim {
namespace {

using Json = nlohmann::ordered_json;

/// Throws JsonMistake. Keeps no value, because a parser with a callback stores them slowly.
void check_limits(std::string_view text) {
    std::vector<std::size_t> members;  // of each open object, by depth
    auto const count = [&](int level, Json::parse_event_t event, const Json&) {
        auto const depth = static_cast<std::size_t>(level);
        members.resize(depth + 1);
        if (depth > json_depth_max) {
            throw JsonMistake{0, fmt::format("values are nested deeper than {}", json_depth_max)};
        }
        if (event == Json::parse_event_t::key && ++members[depth] > json_members_max) {
            throw JsonMistake{0, fmt::format("an object has over {} members", json_members_max)};
        }
        return false;
    };
    std::ignore = Json::parse(text, count, false, true);
}

}  // namespace

JsonMistake explain_json(std::string_view text, std::size_t read, std::string_view says) {
    std::size_t at = std::max<std::size_t>(std::min(read, text.size()), 1) - 1;
    if (text.empty() || (read > text.size() && !text.contains('\0'))) {
        return {at, text.empty() ? "the file is empty" : "the text ends too early", true};
    }
    const char* invalid = nullptr;
    if (g_utf8_validate_len(&text.front(), text.size(), &invalid) == 0) {
        return {static_cast<std::size_t>(invalid - text.data()),
                "the text is not UTF-8, or has NUL bytes: unpack it, or convert it as with "
                "`iconv -f WINDOWS-1252 -t UTF-8`"};
    }
    // The library quotes only one byte of a character, and all that it has read before.
    says.remove_prefix(says.contains(" - ") ? says.find(" - ") + 3 : says.find("] ") + 2);
    if (says.starts_with("unexpected string")) {  // the library has read to its end
        at = text.rfind('"', at - 1);
    }
    std::string_view const rest = text.substr(at, text.find('\n', at) - at);
    return {at, fmt::format("not JSON at `{}`: {}", visible_excerpt(rest),
                            says.substr(0, says.find("; last read")))};
}

std::string in_words(const JsonMistake& mistake, std::string_view text) {
    std::string_view const before = text.substr(0, mistake.at);
    std::string const line = clean_utf8(before.substr(before.rfind('\n') + 1));
    return fmt::format("{}:{}: {}", std::ranges::count(before, '\n') + 1,
                       g_utf8_strlen(line.c_str(), -1) + 1, mistake.message);
}

std::expected<Json, JsonMistake> parse_json(std::string_view text) {
    if (text.contains('\0')) {  // the library would take it for the end
        return std::unexpected{explain_json(text, 0, "")};
    }
    try {
        if (text.size() > json_depth_max) {
            check_limits(text);
        }
        return Json::parse(text, nullptr, true, true);
    } catch (const JsonMistake& exceeded) {
        return std::unexpected{exceeded};
    } catch (const Json::parse_error& error) {
        return std::unexpected{explain_json(text, error.byte, error.what())};
    } catch (const Json::exception& error) {
        return std::unexpected{explain_json(text, 0, error.what())};
    }
}

std::expected<std::string, JsonMistake> compact_json(std::string_view text) {
    auto const read = parse_json(text);
    if (!read) {
        return std::unexpected{read.error()};
    }
    std::vector<std::set<std::string>> keys;  // of each open object, by depth
    std::optional<std::string> twice;
    auto const note = [&](int depth, Json::parse_event_t event, const Json& key) {
        keys.resize(static_cast<std::size_t>(depth) + 1);
        if (event == Json::parse_event_t::key &&
            !keys.back().insert(key.get<std::string>()).second) {
            twice = key.get<std::string>();
        }
        return false;
    };
    std::ignore = Json::parse(text, note, false, true);
    if (twice) {
        return std::unexpected{
            JsonMistake{0, fmt::format("'{}' stands twice in one object", *twice)}};
    }
    return read->dump();
}

std::string blank_comments(std::string_view text) {
    std::string bare{text};
    bool is_in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        std::string_view const two = text.substr(at, 2);
        if (text[at] == '"') {
            is_in_string = !is_in_string;
        } else if (is_in_string) {
            at += text[at] == '\\' ? 1U : 0U;
        } else if (two == "//" || two == "/*") {
            std::string_view const closing = two == "//" ? "\n" : "*/";
            std::size_t const found = text.find(closing, at + 2);
            std::size_t const size =
                (found == text.npos ? text.size() : found + closing.size()) - at;
            bare.replace(at, size, size, ' ');
            at += size - 1;
        }
    }
    return bare;
}

}  // namespace brokersim
