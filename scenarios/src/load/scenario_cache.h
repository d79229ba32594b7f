// ScenarioCache: parses each scenario once, however many of its variations a process plays.
#pragma once

#include "scenarios/src/format/scenario.h"

#include <expected>
#include <map>
#include <string>

namespace brokersim {

class ScenarioCache {
public:
    /// The scenario with the variation that `path` names, valid until the next call. It keeps the
    /// hash of its file. The error is a message for the user.
    [[nodiscard]] std::expected<Scenario*, std::string> get(const std::string& path);

private:
    struct Entry {
        Scenario scenario;
        Variation own;  // that of the file
    };
    std::map<std::string, Entry> entries_;
};

}  // namespace brokersim
