// Fixes drawn values, and minimises the list of settings.
#include "sim/run/shrink_settings.h"

#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/load/settings.h"
#include "sim/run/shrink_search.h"

#include <algorithm>
#include <array>
#include <map>

namespace brokersim {
namespace {

/// The distinct values that a run draws, by pointer. Each broker or client may draw its own.
std::map<std::string, std::vector<JsonValue>> draws_of(const Scenario& scenario,
                                                       std::uint64_t seed) {
    std::map<std::string, std::vector<JsonValue>> draws;
    for (const std::string& line : draw_run(scenario, seed).drawn_values) {
        constexpr std::string_view equals = " = ";
        std::size_t const end = line.find(equals);
        std::optional<JsonValue> const value =
            read_json({"", line.substr(end + equals.size())}, 0, false).root;
        if (!value) {
            continue;  // no key has this value, such as the order of the starts
        }
        std::vector<JsonValue>& values = draws[line.substr(0, std::min(end, line.find('[')))];
        if (std::ranges::count(values, one_line(*value), &one_line) == 0) {
            values.push_back(*value);
        }
    }
    return draws;
}

/// The values that a distribution names: its choices, its bounds or its mean.
std::vector<JsonValue> named_values(const JsonValue& distribution) {
    const JsonValue& parameters = distribution.members.front().value;
    return parameters.members.empty() ? parameters.items
                                      : std::vector{parameters.members.front().value};
}

/// Whether the key belongs to another reduction, which lowers it. Its default would be a step back.
bool is_size(const std::string& pointer) {
    constexpr std::array sizes = {"/brokers",   "/partitions", "/name",    "/messages", "/rate",
                                  "/producers", "/consumers",  "/members", "/groups",   "/group"};
    return pointer.starts_with("/workload/steps/") ||
           std::ranges::any_of(sizes, [&](const char* key) { return pointer.ends_with(key); });
}

bool is_setting(const SettingValue& setting) {
    constexpr std::array places = {"/cluster/",       "/workload/",   "/tuning/",
                                   "/faults/limits/", "/faults/heal", "/run/variation"};
    return !is_size(setting.pointer) && std::ranges::any_of(places, [&](const char* place) {
        return setting.pointer.starts_with(place);
    });
}

/// Besides the settings: the limits of a run, and the arguments and filters of faults.
bool may_be_reset(const SettingValue& setting) {
    const std::string& pointer = setting.pointer;
    return is_setting(setting) || pointer == "/run/max_events" || pointer == "/run/wall_limit" ||
           (pointer.starts_with("/faults/script/") &&
            (pointer.find("/args/") != std::string::npos || pointer.ends_with("/only") ||
             pointer.ends_with("/direction")));
}

bool attempt(Candidates& candidates, const Settings& settings) {
    std::optional<Scenario> const candidate = settings.scenario();
    return candidate && candidates.attempt(*candidate, Candidates::Grow::yes);
}

void reset_to_defaults(Candidates& candidates) {
    Settings all{candidates.best()};
    all.drop_defaults();
    std::vector<SettingValue> unusual = all.values();
    std::erase_if(unusual, std::not_fn(may_be_reset));
    minimised(unusual, candidates, [&](const std::vector<SettingValue>& kept) {
        std::vector<SettingValue> dropped = unusual;
        std::erase_if(dropped, [&](const SettingValue& setting) {
            return std::ranges::count(kept, setting.pointer, &SettingValue::pointer) > 0;
        });
        Settings fewer = all;
        fewer.remove(dropped);
        return attempt(candidates, fewer);
    });
}

void fix_distributions(Candidates& candidates) {
    Settings settings{candidates.best()};
    settings.drop_defaults();
    for (const SettingValue& setting : settings.values()) {
        if (!setting.is_drawn()) {
            continue;
        }
        std::vector<JsonValue> values =
            draws_of(candidates.best(), candidates.seed())[setting.pointer];
        for (const JsonValue& value : values.empty() ? named_values(setting.value) : values) {
            Settings fixed = settings;
            fixed.set({setting.pointer, value});
            if (attempt(candidates, fixed)) {
                settings = std::move(fixed);
                break;
            }
        }
    }
}

}  // namespace

Scenario with_fixed_draws(const Scenario& scenario, std::uint64_t seed) {
    Settings settings{scenario};
    for (const auto& [pointer, values] : draws_of(scenario, seed)) {
        Settings more = settings;
        more.set({pointer, values.front()});
        // A run lowers some drawn values, such as more in-sync replicas than replicas. A file must
        // not state those.
        if (values.size() == 1 && more.scenario()) {
            settings = std::move(more);
        }
    }
    Scenario fixed = settings.scenario().value_or(scenario);
    fixed.tuning.swarm = false;
    return fixed;
}

void reduce_settings(Candidates& candidates) {
    if (!candidates.stopped()) {
        reset_to_defaults(candidates);
    }
    if (!candidates.stopped()) {
        fix_distributions(candidates);
    }
}

std::vector<std::string> unusual_settings(const Scenario& scenario) {
    Settings settings{scenario};
    settings.drop_defaults();
    std::vector<std::string> texts;
    for (const SettingValue& setting : settings.values()) {
        if (is_setting(setting)) {
            texts.push_back(setting.text());
        }
    }
    return texts;
}

}  // namespace brokersim
