// Reads an object according to its rows: reports unknown keys with the nearest known one, missing
// keys, and wrong values.
#include "scenarios/src/format/object_reader.h"

#include "broker_core/base/check.h"
#include "files/suggest.h"
#include "scenarios/src/format/knobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace brokersim {
namespace {

/// Names that other tools use for keys of this format.
struct Synonym {
    std::string_view word;
    std::string_view help;
    std::string_view key = {};  // if set, the row holds only in objects that have this key
};
constexpr std::array synonyms = {
    Synonym{"nodes", "did you mean \"brokers\"?"},
    Synonym{"duration", "did you mean \"for\"?", "for"},
    Synonym{"duration", "did you mean \"virtual_time\" of /run?"},
    Synonym{"percent", "did you mean \"probability\"?"},
    Synonym{"kill", "did you mean \"crash\"?"},
    Synonym{"power_loss", "did you mean \"crash\" with \"args\": {\"kind\": \"power\"}?"},
    Synonym{"knobs", "did you mean \"tuning\"?"},
    Synonym{"quiesce", "did you mean \"settle\"?"},
    Synonym{"seed", "did you mean \"seeds\" of /run?"},
    Synonym{"timeout", "did you mean \"wall_limit\" of /run?"},
};

std::string_view name_of_place(std::string_view place) {
    return place.empty() ? std::string_view{"the top level"} : place;
}

std::string path_of_place(std::string_view place) {
    std::string path = "/" + std::string{place};
    std::replace(path.begin(), path.end(), '.', '/');
    return path;
}

/// Maximum keys listed in a message; there are too many knobs for one line.
constexpr std::size_t keys_listed = 20;

}  // namespace

ObjectReader::ObjectReader(Findings& findings, const JsonValue* value, std::string pointer,
                           std::string_view place, std::vector<std::string_view> not_required)
    : findings_{&findings}, pointer_{std::move(pointer)}, place_{place} {
    if (value == nullptr) {
        return;
    }
    span_ = value->span;
    if (!value->is(JsonValue::Kind::object)) {
        std::vector const keys{std::from_range,
                               keys_of(place_) | std::views::transform(&KeyRow::key)};
        findings_->error(
            span_, pointer_, "SCN012",
            fmt::format("expected an object, not {}", describe(value->kind)),
            keys.size() <= 6 ? fmt::format("its keys are {}", fmt::join(keys, ", ")) : "");
        return;
    }
    value_ = value;
    check_keys(not_required);
}

void ObjectReader::check_keys(const std::vector<std::string_view>& not_required) {
    for (const JsonMember& member : value_->members) {
        if (find_key(place_, member.key) != nullptr) {
            continue;
        }
        if (auto const instead = place_ == "tuning" ? deleted_knob(member.key) : std::nullopt) {
            findings_->warn(
                member.key_span, pointer_to(pointer_, member.key), deleted_knob_code,
                fmt::format("the knob {} no longer exists: {}", json_quoted(member.key), *instead),
                "remove it; outside a matrix, `brokersim scenario check --fix` does");
        } else {
            report_unknown(member);
        }
    }
    for (const KeyRow* row : keys_of(place_)) {
        bool const needed = row->required && std::find(not_required.begin(), not_required.end(),
                                                       row->key) == not_required.end();
        // A misspelled key was reported as unknown, so it is not also reported as missing.
        bool const mistyped =
            needed && !findings_->full() &&
            std::any_of(value_->members.begin(), value_->members.end(), [&](const JsonMember& m) {
                return find_key(place_, m.key) == nullptr &&
                       nearest(m.key, {{row->key}}).has_value();
            });
        if (needed && value_->find(row->key) == nullptr && !mistyped) {
            findings_->error(span_, pointer_, "SCN013",
                             fmt::format("key \"{}\" is missing", row->key),
                             fmt::format("\"{}\": {}", row->key, row->text));
        }
    }
}

void ObjectReader::report_unknown(const JsonMember& member) {
    if (findings_->full()) {
        return;
    }
    std::vector<Candidate> here;
    std::string allowed;
    std::vector<KeyRow const*> const rows = keys_of(place_);
    for (const KeyRow* row : rows) {
        here.push_back({row->key, row->required && value_->find(row->key) == nullptr});
        allowed += (allowed.empty() ? "" : ", ") + std::string{row->key};
    }
    bool const knob = place_ == "tuning";
    ValueError made{knob ? "SCN218" : "SCN010",
                    fmt::format("unknown {} {}", knob ? "knob" : "key", json_quoted(member.key))};
    if (std::optional<std::string> const near = nearest(member.key, here)) {
        made.help = fmt::format("did you mean \"{}\"?", *near);
        made.replacement = value_->find(*near) == nullptr ? json_quoted(*near) : "";
    } else {
        for (const KeyRow& row : key_table()) {
            if (row.key == member.key && row.place != place_ && row.place != "distribution") {
                made.help = fmt::format("\"{}\" belongs in {}", row.key, path_of_place(row.place));
                break;
            }
        }
        for (const Synonym& synonym : synonyms) {
            if (made.help.empty() && synonym.word == member.key &&
                (synonym.key.empty() || find_key(place_, synonym.key) != nullptr)) {
                made.help = synonym.help;
                // The help names one key of this very object, so it is no guess.
                if (auto const key = std::ranges::find_if(
                        rows,
                        [&](const KeyRow* row) {
                            return made.help == fmt::format("did you mean \"{}\"?", row->key);
                        });
                    key != rows.end() && value_->find((*key)->key) == nullptr) {
                    made.replacement = json_quoted((*key)->key);
                    made.help = "write " + made.replacement;
                }
            }
        }
        if (made.help.empty() && place_ == "expect") {
            made.help = R"(state bounds as in "that": ["elections <= 2"]; )"
                        "`brokersim scenario doc measurements` lists the names";
        }
        std::vector<Candidate> anywhere;
        for (const KeyRow& row : key_table()) {
            anywhere.push_back({row.key});
        }
        if (std::optional<std::string> const far = nearest(member.key, anywhere);
            made.help.empty() && far) {
            made.help = fmt::format("did you mean \"{}\"? That key is not allowed in {}", *far,
                                    name_of_place(place_));
        }
    }
    std::vector<std::string> notes;
    if (rows.size() <= keys_listed) {
        notes.push_back("keys allowed here: " + allowed);
    }
    findings_->add(member.key_span, pointer_to(pointer_, member.key), std::move(made),
                   std::move(notes));
}

const JsonValue* ObjectReader::value_of(std::string_view key) const {
    const JsonMember* const member = value_ == nullptr ? nullptr : value_->find(key);
    return member == nullptr ? nullptr : &member->value;
}

Span ObjectReader::span(std::string_view key) const {
    const JsonValue* const value = value_of(key);
    return value == nullptr ? span_ : value->span;
}

std::optional<std::int64_t> ObjectReader::scalar(const KeyRow& row, const JsonValue& value,
                                                 const std::string& at) {
    std::expected<std::int64_t, ValueError> read = read_scalar(row, value);
    if (read) {
        return *read;
    }
    if (place_ == "tuning" && read.error().code == "SCN014") {
        read.error().code = "SCN218";
    }
    findings_->add(value.span, at, std::move(read.error()));
    return std::nullopt;
}

std::optional<std::int64_t> ObjectReader::number(const KeyRow& row) {
    const JsonValue* const value = value_of(row.key);
    return value == nullptr ? std::nullopt : scalar(row, *value, pointer(row.key));
}

std::optional<Distribution> ObjectReader::distribution(const KeyRow& row) {
    const JsonValue* const value = value_of(row.key);
    CHECK(row.distribution);
    return value == nullptr ? std::nullopt : read_distribution(row, *value, pointer(row.key));
}

std::optional<std::string> ObjectReader::text(std::string_view key) {
    const JsonValue* const value = value_of(key);
    if (value == nullptr) {
        return std::nullopt;
    }
    if (!value->is(JsonValue::Kind::string)) {
        error(key, "SCN012",
              fmt::format("\"{}\" takes a string, not {}", key, describe(value->kind)));
        return std::nullopt;
    }
    return value->text;
}

std::vector<std::string> ObjectReader::texts(std::string_view key) {
    std::vector<std::string> read;
    std::size_t index = 0;
    for (const JsonValue* item : list(key)) {
        if (item->is(JsonValue::Kind::string)) {
            read.push_back(item->text);
        } else {
            findings_->error(item->span, pointer_to(pointer(key), index), "SCN012",
                             fmt::format("expected a string, not {}", describe(item->kind)));
        }
        ++index;
    }
    return read;
}

ObjectReader ObjectReader::object(std::string_view key, std::string_view place) {
    ObjectReader made{*findings_, value_of(key), pointer(key), place};
    if (value_of(key) == nullptr) {
        made.span_ = span_;
    }
    return made;
}

std::vector<JsonValue const*> ObjectReader::list(std::string_view key) {
    std::vector<JsonValue const*> items;
    const JsonValue* const value = value_of(key);
    if (value == nullptr) {
        return items;
    }
    if (!value->is(JsonValue::Kind::list)) {
        error(key, "SCN012",
              fmt::format("\"{}\" takes a list, not {}", key, describe(value->kind)));
        return items;
    }
    if (value->items.empty()) {
        error(key, "SCN016", fmt::format("the list of \"{}\" is empty", key), "remove the key");
    }
    for (const JsonValue& item : value->items) {
        items.push_back(&item);
    }
    return items;
}

bool ObjectReader::one_of(const std::vector<std::string_view>& keys, bool none) {
    std::string names;
    std::vector<std::string_view> present;
    for (std::string_view const key : keys) {
        names += (names.empty() ? "" : ", ") + std::string{key};
        if (has(key)) {
            present.push_back(key);
        }
    }
    if (present.size() > 1) {
        // Of two conflicting keys, the one in the later file is inherited: files are numbered as
        // they are read, and the scenario itself is first.
        bool const second_inherited = span(present[1]).file > span(present[0]).file;
        bool const inherited = span(present[1]).file != span(present[0]).file;
        std::string_view const own = second_inherited ? present[0] : present[1];
        std::string_view const other = second_inherited ? present[1] : present[0];
        std::string help = "remove one of them";
        if (inherited && span(own).file == 0) {
            help = fmt::format("\"{0}\" is inherited: write \"{0}\": null", other);
        } else if (inherited) {
            // Both keys come from base files, and a null in one base cannot remove a key of
            // another.
            help = fmt::format("\"{}\" comes from {}: set one of them to null in {}", other,
                               findings_->files[span(other).file].path, findings_->files[0].path);
        }
        error(own, "SCN015",
              fmt::format("\"{}\" and \"{}\" cannot be combined", present[0], present[1]),
              std::move(help));
        return false;
    }
    // A misspelled key was reported as unknown, so it is not also reported as missing.
    bool const misspelt =
        value_ != nullptr &&
        std::any_of(value_->members.begin(), value_->members.end(), [&](const JsonMember& m) {
            return find_key(place_, m.key) == nullptr &&
                   std::any_of(keys.begin(), keys.end(), [&](std::string_view key) {
                       return nearest(m.key, {{key}}).has_value();
                   });
        });
    if (present.empty() && !none && !misspelt && value_ != nullptr) {
        findings_->error(span_, pointer_, "SCN015",
                         keys.size() == 1 ? fmt::format("\"{}\" is required", names)
                                          : fmt::format("one of {} is required", names));
    }
    return present.size() == 1;
}

void ObjectReader::error(std::string_view key, std::string code, std::string message,
                         std::string help, std::string replacement) {
    findings_->error(span(key), has(key) ? pointer(key) : pointer_, std::move(code),
                     std::move(message), std::move(help), std::move(replacement));
}

}  // namespace brokersim
