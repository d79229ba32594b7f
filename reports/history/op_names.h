// The words of brokersim-history/1 for the type and the kind of an op.
#pragma once

#include "reports/history.h"

#include <array>
#include <string_view>

namespace brokersim::reports {

/// The op's `type`.
constexpr std::string_view type_text(OpType type) {
    constexpr std::array<std::string_view, 4> words{"invoke", "ok", "fail", "info"};
    return words[static_cast<std::size_t>(type)];
}

/// The op's `f`; empty for an ignored op, which stores its own.
constexpr std::string_view kind_text(OpKind kind) {
    switch (kind) {
        case OpKind::send:
            return "send";
        case OpKind::poll:
            return "poll";
        case OpKind::assign:
            return "assign";
        case OpKind::subscribe:
            return "subscribe";
        case OpKind::drain:
        case OpKind::failed_drain:
            return "drain";
        case OpKind::crash:
            return "crash";
        case OpKind::restart:
            return "restart";
        case OpKind::leader:
            return "leader";
        case OpKind::partition:
            return "partition";
        case OpKind::heal:
            return "heal";
        case OpKind::hw:
            return "hw";
        case OpKind::leo:
            return "leo";
        case OpKind::replica:
            return "replica";
        case OpKind::budget_exceeded:
            return "budget_exceeded";
        case OpKind::deleted:
            return "deleted";
        case OpKind::end:
            return "end";
        case OpKind::join:
            return "join";
        case OpKind::leave:
            return "leave";
        case OpKind::handle:
            return "handle";
        case OpKind::commit:
            return "commit";
        case OpKind::committed:
            return "committed";
        case OpKind::reset:
            return "reset";
        case OpKind::delete_group:
            return "delete_group";
        case OpKind::ignored:
            break;
    }
    return "";
}

}  // namespace brokersim::reports
