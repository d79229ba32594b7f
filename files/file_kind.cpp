// Looks at the keys that precede the first mistake, because the file may be broken or cut.
#include "files/file_kind.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace brokersim {

bool begins_as_edn(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(edn_openers), text.size()));
    return text.starts_with(':') || text.starts_with(';') || text.starts_with("#jepsen.");
}

FileKind kind_of(std::string_view text) {
    if (begins_as_edn(text)) {
        return FileKind::history;
    }
    using Json = nlohmann::ordered_json;
    std::set<std::pair<int, std::string>> keys;  // with their depths
    auto const note = [&](int depth, Json::parse_event_t event, const Json& key) {
        if (event == Json::parse_event_t::key) {
            keys.emplace(depth, key.get<std::string>());
        }
        return false;
    };
    std::ignore = Json::parse(text, note, false, true);
    auto const has = [&](const char* key) { return keys.contains({1, key}); };
    if (has("signature_version")) {
        return FileKind::bundle;
    }
    if (has("format") && has("config") && text.contains("\"brokersim-history/")) {
        return FileKind::history;
    }
    if (has("campaign_seed") || has("seeds_per_s") || (has("v") && has("type"))) {
        return FileKind::results;
    }
    if (has("$schema") && has("properties")) {
        return FileKind::schema;
    }
    if (keys.contains({2, "until"}) && keys.begin()->first == 2) {
        return FileKind::known;
    }
    return text.starts_with("--- a/") || text.contains("\n--- a/") ? FileKind::patch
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
