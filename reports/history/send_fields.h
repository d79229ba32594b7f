// The fields of a send, from its invocation and its completion (J3, J4).
#pragma once

#include "reports/history.h"

namespace brokersim::reports {

/// Merges the fields of a send: the completion overrides the invocation, and both override the
/// config. `acks`, `idempotent` and `batch` are always set, and `transactional` only if a line has
/// it. One position may be History::none.
[[gnu::always_inline]] inline SendFields fields_of_send(const History& history,
                                                        std::uint32_t invoked,
                                                        std::uint32_t completed) {
    SendFields fields{.acks = history.config.acks,
                      .idempotent = history.config.idempotent ? Choice::yes : Choice::no,
                      .batch = Choice::no};
    auto const take_from = [&](std::uint32_t position) __attribute__((always_inline)) {
        if (position == History::none || history.ops()[position].details == History::none) {
            return;
        }
        SendFields const given = history.send_fields(history.ops()[position]);
        fields.pid = given.pid == absent ? fields.pid : given.pid;
        fields.epoch = given.epoch == absent ? fields.epoch : given.epoch;
        fields.sequence = given.sequence == absent ? fields.sequence : given.sequence;
        fields.attempts = given.attempts == 0 ? fields.attempts : given.attempts;
        fields.max_copies = given.max_copies == 0 ? fields.max_copies : given.max_copies;
        fields.acks = given.acks == Acks::unset ? fields.acks : given.acks;
        fields.idempotent =
            given.idempotent == Choice::unset ? fields.idempotent : given.idempotent;
        fields.batch = given.batch == Choice::unset ? fields.batch : given.batch;
        fields.transactional =
            given.transactional == Choice::unset ? fields.transactional : given.transactional;
    };
    take_from(invoked);
    take_from(completed);
    return fields;
}

}  // namespace brokersim::reports
