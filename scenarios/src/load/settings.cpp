// Walks and edits the JSON tree of a resolved scenario.
#include "scenarios/src/load/settings.h"

#include "broker_core/base/check.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/writer.h"

#include <algorithm>
#include <map>
#include <set>

namespace brokersim {
namespace {

bool has_keys(const JsonValue& value) {
    return value.is(JsonValue::Kind::object) && !is_distribution(value);
}

std::string label_of(const JsonValue& item, std::size_t index) {
    for (const char* const key : {"id", "name"}) {
        if (const JsonMember* const member = item.find(key)) {
            return member->value.text;
        }
    }
    return std::to_string(index);
}

/// Calls visit(pointer, object) for every object with keys, the inner ones first.
template <class Value, class Visit>
void for_each_object(Value& value, const std::string& pointer, const Visit& visit) {
    for (std::size_t i = 0; i < value.items.size(); ++i) {
        for_each_object(value.items[i], pointer + "/" + label_of(value.items[i], i), visit);
    }
    if (has_keys(value)) {
        for (auto& member : value.members) {
            for_each_object(member.value, pointer + "/" + member.key, visit);
        }
        visit(pointer, value);
    }
}

bool is_leaf(const JsonValue& value) {
    return !has_keys(value) && std::ranges::none_of(value.items, has_keys);
}

bool is_empty_object(const JsonValue& value) {
    return value.is(JsonValue::Kind::object) && value.members.empty();
}

/// Whether a reader needs the key to recognise its object, even if it has the default.
bool is_identity(const std::string& pointer) {
    return std::ranges::any_of(std::array{"/id", "/name", "/do", "/at", "/for", "/target"},
                               [&](const char* key) { return pointer.ends_with(key); });
}

/// Faults of one kind have the same defaults, so equal keys of theirs are tried together.
std::string sort_of(const SettingValue& setting, const std::map<std::string, std::string>& kinds) {
    constexpr std::string_view script = "/faults/script/";
    if (!setting.pointer.starts_with(script)) {
        return setting.pointer;
    }
    std::size_t const inside = setting.pointer.find('/', script.size());
    auto const kind = kinds.find(setting.pointer.substr(0, inside) + "/do");
    return kind == kinds.end()
               ? setting.pointer
               : kind->second + setting.pointer.substr(inside) + one_line(setting.value);
}

}  // namespace

std::string SettingValue::text() const {
    std::string path = pointer.substr(1);
    std::ranges::replace(path, '/', '.');
    return path + " = " + one_line(value);
}

Settings::Settings(const Scenario& scenario) : path_{scenario.path} {
    JsonDocument document = read_json({path_, write_scenario(scenario)}, 0, false);
    CHECK(document.root.has_value());
    root_ = std::move(*document.root);
}

void Settings::drop_defaults() {
    std::optional<Scenario> const whole = scenario();
    if (!whole) {
        return;
    }
    std::string const resolved = write_scenario(*whole);
    std::vector<SettingValue> const all = values();
    std::map<std::string, std::string> kinds;  // of the faults, by the pointer of "do"
    for (const SettingValue& setting : all) {
        if (setting.pointer.ends_with("/do")) {
            kinds[setting.pointer] = setting.value.text;
        }
    }
    std::map<std::string, std::vector<SettingValue>> sorts;
    for (const SettingValue& setting : all) {
        if (!is_identity(setting.pointer)) {
            sorts[sort_of(setting, kinds)].push_back(setting);
        }
    }
    for (const auto& [sort, settings] : sorts) {
        Settings shorter = *this;
        shorter.remove(settings);
        if (auto const read = shorter.scenario(); read && write_scenario(*read) == resolved) {
            *this = std::move(shorter);
        }
    }
}

void Settings::remove(std::span<const SettingValue> settings) {
    std::set<std::string_view> pointers;
    for (const SettingValue& setting : settings) {
        pointers.insert(setting.pointer);
    }
    for_each_object(root_, "", [&](const std::string& pointer, JsonValue& object) {
        std::erase_if(object.members, [&](const JsonMember& member) {
            return pointers.contains(pointer + "/" + member.key) || is_empty_object(member.value);
        });
    });
}

void Settings::set(const SettingValue& setting) {
    std::size_t const slash = setting.pointer.rfind('/');
    std::string const key = setting.pointer.substr(slash + 1);
    for_each_object(root_, "", [&](const std::string& pointer, JsonValue& object) {
        if (pointer == std::string_view{setting.pointer}.substr(0, slash)) {
            auto const member = std::ranges::find(object.members, key, &JsonMember::key);
            if (member == object.members.end()) {
                object.members.push_back({key, {}, setting.value});
            } else {
                member->value = setting.value;
            }
        }
    });
}

std::vector<SettingValue> Settings::values() const {
    std::vector<SettingValue> values;
    for_each_object(root_, "", [&](const std::string& pointer, const JsonValue& object) {
        for (const JsonMember& member : object.members) {
            if (is_leaf(member.value)) {
                values.push_back({pointer + "/" + member.key, member.value});
            }
        }
    });
    return values;
}

std::string Settings::text() const {
    JsonValue sorted = root_;
    sort_keys(sorted);
    return lay_out(sorted);
}

std::optional<Scenario> Settings::scenario() const {
    return parse_scenario_text(path_, one_line(root_)).scenario;
}

}  // namespace brokersim
