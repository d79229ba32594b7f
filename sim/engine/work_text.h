// Readable descriptions of scheduler events.
#pragma once

#include "sim/engine/scheduler.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// Describes an event, such as "datagram reaches n2". kind: a WorkKind. target: as in Work.
std::string work_text(std::uint8_t kind, std::uint32_t target);

/// The kind of event in one word, for signatures: "disk", "timer".
constexpr const char* occasion_of(WorkKind kind) {
    switch (kind) {
        case WorkKind::node_start:
            return "start";
        case WorkKind::node_timer:
            return "timer";
        case WorkKind::disk_done:
            return "disk";
        case WorkKind::datagram:
            return "datagram";
        case WorkKind::request:
        case WorkKind::unread:
        case WorkKind::room:
            return "request";
        case WorkKind::response:
        case WorkKind::connected:
        case WorkKind::refused:
        case WorkKind::closed_client:
        case WorkKind::client_timer:
            return "client";
        case WorkKind::closed_node:
            return "closed";
        case WorkKind::resume:
        case WorkKind::backlog:
            return "backlog";
        case WorkKind::fault_fire:
        case WorkKind::fault_end:
            return "fault";
        case WorkKind::phase:
            return "phase";
    }
    return "";
}

}  // namespace brokersim
