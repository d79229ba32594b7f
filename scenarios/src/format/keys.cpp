// Joins the tables of keys into one, and looks up keys and knobs.
#include "scenarios/src/format/keys.h"

#include "faults/fault_type.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/systems.h"

#include <algorithm>
#include <map>
#include <utility>

namespace brokersim {
namespace {

/// Ends the rows of a place with "comment", unless the place has that key already.
void add_comment_key(std::vector<KeyRow>& rows, std::string_view place) {
    if (std::ranges::none_of(
            rows, [&](const KeyRow& row) { return row.place == place && row.key == "comment"; })) {
        rows.push_back({.place = place, .key = "comment", .text = "free text, ignored"});
    }
}

template <class Spec>
void add_keys(std::vector<KeyRow>& rows, const key_tables::Table<Spec>& table) {
    for (const KeyRow& row : table.keys) {
        rows.push_back(row);
        rows.back().place = table.place;
    }
    add_comment_key(rows, table.place);
}

/// Adds the keys that come from the descriptors of faults: those of "args", or of "faults.random".
/// An argument has a row for each of its meanings.
void add_keys_of_kinds(std::vector<KeyRow>& rows, std::string_view place) {
    auto const first = std::ssize(rows);
    for (FaultKind const kind : fault_kinds()) {
        if (place != "args" && kind->placement != Placement::never) {
            rows.push_back(
                {.place = place, .key = kind->name, .type = ValueType::object, .text = kind->text});
        }
        for (const KeyRow& row : kind->args) {
            if (place == "args" &&
                !std::ranges::contains(rows.begin() + first, rows.end(), row.text, &KeyRow::text)) {
                rows.push_back(row);
            }
        }
    }
    add_comment_key(rows, place);
}

std::vector<KeyRow> join_tables() {
    using namespace key_tables;
    std::vector<KeyRow> rows;
    auto const add = [&rows](const auto&... tables) { (add_keys(rows, tables), ...); };
    add(file_keys, cluster_keys, topic_keys, network_keys, disk_keys, clock_keys, start_keys);
    add(workload_keys, step_keys, tuning_keys);
    add(fault_keys, script_keys, when_keys, arm_keys);
    add_keys_of_kinds(rows, "args");
    add_keys_of_kinds(rows, "faults.random");
    add(random_keys, limit_keys, run_keys, seed_keys, expect_keys, share_keys, expectation_keys);
    add(regression_keys);
    add(distribution_keys, exponential_keys);
    return rows;
}

}  // namespace

std::span<const KeyRow> key_table() {
    static const std::vector<KeyRow> rows = join_tables();
    return rows;
}

const KeyRow* find_key(std::string_view place, std::string_view key) {
    // Uses an index, because reading or writing a scenario looks up every key of every object.
    using Name = std::pair<std::string_view, std::string_view>;
    static const std::map<Name, const KeyRow*> rows = [] {
        std::map<Name, const KeyRow*> by_name;
        for (const KeyRow& row : key_table()) {
            by_name.emplace(Name{row.key, row.place}, &row);
        }
        return by_name;
    }();
    if (auto const found = rows.find({key, place}); found != rows.end()) {
        return found->second;
    }
    if (place == "args" || place == "faults.random") {
        // A system may add kinds after the table was made.
        static constexpr KeyRow random_kind{.type = ValueType::object};
        for (FaultKind const kind : fault_kinds()) {
            if (place == "args" && kind->argument(key) != nullptr) {
                return kind->argument(key);
            }
            if (place != "args" && kind->name == key && kind->placement != Placement::never) {
                return &random_kind;
            }
        }
    }
    if (place != "tuning") {
        return nullptr;
    }
    if (const KnobRow* const knob = find_knob(key)) {
        return &knob->key;
    }
    std::vector<const KeyRow*> const others = system_knobs();
    auto const other = std::ranges::find(others, key, &KeyRow::key);
    return other == others.end() ? nullptr : *other;
}

std::vector<KeyRow const*> keys_of(std::string_view place) {
    std::vector<KeyRow const*> found;
    if (place == "tuning") {
        for (const KnobRow& knob : knob_table()) {
            found.push_back(&knob.key);
        }
        found.append_range(system_knobs());
    }
    const KeyRow* comment = nullptr;
    for (const KeyRow& row : key_table()) {
        if (row.place == place && row.key == "comment") {
            comment = &row;
        } else if (row.place == place) {
            found.push_back(&row);
        }
    }
    if (comment != nullptr) {
        found.push_back(comment);
    }
    return found;
}

std::vector<std::string_view> words_of(const KeyRow& row) {
    std::vector<std::string_view> words;
    std::string_view left = row.words;
    while (!left.empty()) {
        std::size_t const end = std::min(left.find(' '), left.size());
        words.push_back(left.substr(0, end));
        left.remove_prefix(std::min(end + 1, left.size()));
    }
    return words;
}

bool has_word(std::string_view list, std::string_view word) {
    while (!list.empty()) {
        std::size_t const end = std::min(list.find(' '), list.size());
        if (list.substr(0, end) == word) {
            return true;
        }
        list.remove_prefix(std::min(end + 1, list.size()));
    }
    return false;
}

std::string_view describe(ValueType type) {
    switch (type) {
        case ValueType::any:
            return "any value";
        case ValueType::text:
        case ValueType::word:
            return "a string";
        case ValueType::texts:
            return "a list of strings";
        case ValueType::boolean:
            return "true or false";
        case ValueType::integer:
            return "a whole number";
        case ValueType::duration:
            return "a duration such as \"250ms\"";
        case ValueType::auto_or_duration:
            return "\"auto\" or a duration such as \"30s\"";
        case ValueType::size:
            return "a size such as \"64KiB\"";
        case ValueType::probability:
            return "a probability such as 0.02";
        case ValueType::rate:
            return "a rate such as \"200/s\"";
        case ValueType::seed:
            return "a seed in quotes, such as \"0x9e37\"";
        case ValueType::target:
            return "a target such as \"n1\" or \"leader(orders/0)\"";
        case ValueType::object:
            return "an object";
        case ValueType::list:
            return "a list";
    }
    return "";
}

}  // namespace brokersim
