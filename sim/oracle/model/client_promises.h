// ClientPromises: the offsets of a partition that clients have been told, and that later answers
// must not fall behind.
#pragma once

#include "broker_core/base/ids.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

/// An offset that the leader of this epoch has told a client; -1: none.
struct Told {
    std::int64_t offset = -1;
    std::int64_t epoch = -1;

    /// A deposed leader adds nothing.
    void raise(Told more) {
        if (more.epoch >= epoch) {
            *this = {std::max(offset, more.offset), more.epoch};
        }
    }
};

struct ClientPromises {
    Told watermark;
    Told log_start;
    Told acknowledged;                    // with acks=all; behind the last such record
    broker::LogIndex acknowledged_entry;  // the last one that the committed log still has
    std::int64_t deletion_asked = 0;      // clients wanted the records below this deleted
};

}  // namespace brokersim
