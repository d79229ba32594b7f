// Settings: a scenario as a tree of keys, for tools that edit it without knowing each key.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "scenarios/src/syntax/json_reader.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace brokersim {

/// A key whose value is a scalar, a list without objects, or a distribution.
struct SettingValue {
    /// As in RunConfig::drawn_values, where an item of a list goes by its name or id:
    /// "/cluster/topics/orders/partitions".
    std::string pointer;
    JsonValue value;

    [[nodiscard]] bool is_drawn() const { return value.is(JsonValue::Kind::object); }
    /// `cluster.topics.orders.partitions = 3`.
    [[nodiscard]] std::string text() const;
};

class Settings {
public:
    /// Has every key of the scenario, defaults included.
    explicit Settings(const Scenario& scenario);

    /// Removes each key without which the file still reads as the same scenario.
    void drop_defaults();
    void remove(std::span<const SettingValue> settings);
    /// Adds the key if it is missing. Requires that the object around it exists.
    void set(const SettingValue& setting);

    [[nodiscard]] std::vector<SettingValue> values() const;
    /// The file, as `scenario fmt` lays it out.
    [[nodiscard]] std::string text() const;
    /// Nothing if the edits have made the file invalid.
    [[nodiscard]] std::optional<Scenario> scenario() const;

private:
    std::string path_;
    JsonValue root_;
};

}  // namespace brokersim
