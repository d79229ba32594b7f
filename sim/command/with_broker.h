// Adds the system plain-broker, which the program of a user's system lacks.
#pragma once

#include "scenarios/src/format/systems.h"
#include "sim/command/system_module.h"
#include "sim/systems/broker/plain_broker.h"

namespace brokersim {

inline void offer_plain_broker() {
    load_systems_with([](const std::string& name) -> std::expected<sys::Description, std::string> {
        sys::Description plain = plain_broker::description();
        return name == plain.name ? std::move(plain) : load_system_module(name);
    });
}

}  // namespace brokersim
