// Keeps the descriptions of systems, with a row of the key table for each of their settings.
#include "scenarios/src/format/systems.h"

#include "faults/fault_type.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/library.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <mutex>
#include <set>
#include <stdexcept>

namespace brokersim {
namespace {

struct Systems {
    std::recursive_mutex mutex;
    LoadSystem load = nullptr;
    // Rows and scenarios point into these.
    std::deque<sys::Description> descriptions;
    std::deque<std::string> knob_names;
    std::deque<KeyRow> knobs;
    std::deque<std::string> probes;
    std::deque<std::string> measurements;
};

Systems& systems() {
    static Systems all;
    return all;
}

bool is_name(std::string_view name, char separator) {
    return !name.empty() && std::ranges::all_of(name, [=](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == separator;
    });
}

void check_description(const sys::Description& system) {
    auto const require = [&](bool holds, const std::string& text) {
        if (!holds) {
            throw std::invalid_argument{fmt::format("the system \"{}\": {}", system.name, text)};
        }
    };
    require(is_name(system.name, '-'), "a name has lower-case letters, digits and hyphens");
    auto const is_own = [&](const KnobRow& row) {
        return row.key.key.starts_with(system.name + ".");
    };
    require(
        std::ranges::none_of(knob_table(), is_own) && system.name != "judge" &&
            !std::ranges::contains(systems().descriptions, system.name, &sys::Description::name),
        "this name is taken");
    require(system.start != nullptr, "it has no start");
    require(system.timeout >= std::chrono::milliseconds{10} &&
                system.timeout <= std::chrono::minutes{1},
            "its timeout must be from 10 ms to one minute");
    auto const check_settings = [&](const std::vector<sys::Setting>& settings) {
        std::set<std::string_view> names;
        for (const sys::Setting& setting : settings) {
            KeyRow const row = row_of(setting);
            require(is_name(setting.name, '_') && names.insert(setting.name).second,
                    fmt::format("the setting \"{}\" needs a name of its own, of [a-z0-9_]",
                                setting.name));
            require(setting.fallback >= row.low && setting.fallback <= row.high,
                    fmt::format("the fallback of \"{}\" is out of its range", setting.name));
        }
    };
    check_settings(system.settings);
    std::set<std::string_view> faults;
    for (const sys::Fault& fault : system.faults) {
        require(is_name(fault.name, '_') && faults.insert(fault.name).second,
                fmt::format("the fault \"{}\" needs a name of its own, of [a-z0-9_]", fault.name));
        require(fault.begin != nullptr && fault.swarm_percent <= 100,
                fmt::format("the fault \"{}\" needs a begin, and a swarm_percent of at most 100",
                            fault.name));
        check_settings(fault.arguments);
    }
    for (const std::string& probe : system.probes) {
        require(is_name(probe, '_'),
                fmt::format("the probe \"{}\" needs a name of [a-z0-9_]", probe));
    }
    for (const std::string& name : system.measurements) {
        require(is_name(name, '_') && !std::ranges::contains(system.probes, name),
                fmt::format("the measurement \"{}\" needs a name of its own, of [a-z0-9_]", name));
    }
}

}  // namespace

KeyRow row_of(const sys::Setting& setting) {
    constexpr std::array types = {ValueType::integer, ValueType::boolean, ValueType::duration,
                                  ValueType::size, ValueType::word};
    KeyRow row{.place = "tuning",
               .key = setting.name,
               .type = types[static_cast<std::size_t>(setting.type)],
               .low = setting.low,
               .high = setting.high,
               .words = setting.words,
               .distribution = true,
               .text = "a setting of the system"};
    if (row.type == ValueType::word || row.type == ValueType::boolean) {
        row.low = 0;
        row.high = row.type == ValueType::word ? std::ssize(words_of(row)) - 1 : 1;
    }
    return row;
}

void add_system(sys::Description system) {
    Systems& all = systems();
    std::scoped_lock const lock{all.mutex};
    check_description(system);
    const sys::Description& kept = all.descriptions.emplace_back(std::move(system));
    for (const sys::Setting& setting : kept.settings) {
        all.knobs.emplace_back(row_of(setting)).key =
            all.knob_names.emplace_back(qualified(kept, setting.name));
    }
    for (const std::string& probe : kept.probes) {
        all.probes.push_back(qualified(kept, probe));
    }
    for (const std::string& name : kept.measurements) {
        all.measurements.push_back(qualified(kept, name));
    }
    for (const sys::Fault& fault : kept.faults) {
        add_system_fault(kept, fault);
    }
}

void load_systems_with(LoadSystem load) {
    systems().load = load;
}

std::expected<const sys::Description*, std::string> find_system(const std::string& name) {
    bool const has_broker = own_system().empty();
    if (name == broker_name && has_broker) {
        return nullptr;
    }
    Systems& all = systems();
    std::scoped_lock const lock{all.mutex};
    std::string known{has_broker ? broker_name : ""};
    for (const sys::Description& system : all.descriptions) {
        if (system.name == name) {
            return &system;
        }
        known += (known.empty() ? "" : ", ") + system.name;
    }
    std::expected<sys::Description, std::string> loaded =
        all.load != nullptr && has_broker && is_name(name, '-') ? all.load(name)
                                                                : std::unexpected{""};
    if (!loaded) {
        return std::unexpected{loaded.error().empty() ? "this program has: " + known
                                                      : loaded.error()};
    }
    add_system(std::move(*loaded));
    return &all.descriptions.back();
}

std::string qualified(const sys::Description& system, std::string_view name) {
    return fmt::format("{}.{}", system.name, name);
}

std::vector<const KeyRow*> system_knobs() {
    std::scoped_lock const lock{systems().mutex};
    std::vector<const KeyRow*> rows;
    for (const KeyRow& row : systems().knobs) {
        rows.push_back(&row);
    }
    return rows;
}

std::vector<std::string_view> system_probes() {
    std::scoped_lock const lock{systems().mutex};
    return {systems().probes.begin(), systems().probes.end()};
}

std::vector<std::string_view> system_measurements() {
    std::scoped_lock const lock{systems().mutex};
    return {systems().measurements.begin(), systems().measurements.end()};
}

std::vector<std::string_view> events_of_systems() {
    return words_of({.words =
                         "node_up node_down node_recovered fault_started fault_ended step_done "
                         "rare_probe leader_elected leader_stepped_down raft_committed "
                         "log_truncated log_compacted snapshot_installed ack_sent"});
}

std::string_view why_unfit(const sys::Description* system, FaultKind kind) {
    if (kind->name.contains('.')) {
        return system != nullptr && kind->group == system->name ? "" : "another system has it";
    }
    return system == nullptr || (kind->unless != nullptr && system->*kind->unless) ? ""
                                                                                   : kind->unfit;
}

bool fits_systems(ArmOn work) {
    return work != ArmOn::group_window && work != ArmOn::snapshot;
}

bool fits_systems(TargetKind target) {
    return !std::ranges::contains(
        std::array{TargetKind::candidate, TargetKind::tiebreaker, TargetKind::coordinator,
                   TargetKind::member, TargetKind::members},
        target);
}

}  // namespace brokersim
