// Keeps the descriptions of systems, with a row of the key table for each of their settings.
#include "scenarios/src/format/systems.h"

#include "faults/kinds.h"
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
    std::set<std::string_view> names;
    for (const sys::Setting& setting : system.settings) {
        KeyRow const row = row_of(setting);
        require(
            is_name(setting.name, '_') && names.insert(setting.name).second,
            fmt::format("the setting \"{}\" needs a name of its own, of [a-z0-9_]", setting.name));
        require(setting.fallback >= row.low && setting.fallback <= row.high,
                fmt::format("the fallback of \"{}\" is out of its range", setting.name));
    }
    for (const std::string& probe : system.probes) {
        require(is_name(probe, '_'),
                fmt::format("the probe \"{}\" needs a name of [a-z0-9_]", probe));
    }
}

}  // namespace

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

std::vector<std::string_view> events_of_systems() {
    return words_of({.words =
                         "node_up node_down node_recovered fault_started fault_ended step_done "
                         "rare_probe leader_elected leader_stepped_down raft_committed "
                         "log_truncated log_compacted snapshot_installed ack_sent"});
}

std::string_view why_unfit(const sys::Description& system, FaultKind kind) {
    auto const is_among = [=](std::string_view names) {
        return std::ranges::contains(words_of({.words = names}), name_of(kind));
    };
    if (kind == FaultKind::transfer_leader) {
        return system.transfers_leadership ? ""
                                           : "its description does not set transfers_leadership";
    }
    if (is_among("add_voter remove_voter add_learner promote")) {
        return system.changes_members ? "" : "its description does not set changes_members";
    }
    if (is_among("replace_voter joint_change")) {
        return "a system changes one member at a time";
    }
    if (is_among("short_write short_read")) {
        return "the disk of a system completes each operation in full, or fails";
    }
    if (is_damage(kind) || is_among("wipe replace stale_image lost_fsync")) {
        return "only the broker tells the simulator which damage it must survive";
    }
    return is_among(
               "heal restart crash shutdown all_down start_order rolling_restart crash_loop "
               "pause suspend slow_cpu late_timer clock_skew clock_drift clock_forward "
               "clock_back clock_freeze monotonic_drift partition drop duplicate reorder delay "
               "reset clog slow_link bandwidth flap client_partition half_open refuse "
               "disk_stall slow_disk sync_error write_error file_error read_error disk_full")
               ? ""
               : "it needs the topics, groups or requests of the broker";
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
