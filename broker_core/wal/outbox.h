// Outbox: collects the results of the log until its caller processes them.
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/sealed.h"
#include "broker_core/wal/log_reader.h"
#include "broker_core/wal/promise.h"

#include <optional>
#include <utility>
#include <vector>

namespace broker::wal {

struct Output {
    Fifo<Reply> opened;
    std::vector<ProducePart> dropped;  // their promises never open: entries truncated
    std::optional<DurableLog> stored;
    std::optional<DurableLog> synced;  // in the modes where it differs from `stored`
    std::optional<DurableVote> vote;
    std::vector<EntriesRead> read;

    [[nodiscard]] bool empty() const {
        return opened.empty() && dropped.empty() && !stored && !synced && !vote && read.empty();
    }
    void clear() {
        opened.clear();
        dropped.clear();
        stored.reset();
        synced.reset();
        vote.reset();
        read.clear();
    }
};

class Outbox {
public:
    /// For a part of the log, which must then add a result.
    Output& post() {
        empty_ = false;
        return output_;
    }

    [[nodiscard]] bool empty() const { return empty_; }
    /// For a caller that processes the results in place. It calls clear() before it changes the log
    /// in any other way.
    [[nodiscard]] Output& results() { return output_; }
    void clear() {
        output_.clear();
        empty_ = true;
    }
    /// Swaps the results into `into`, which must be empty; both keep their capacity. Returns false
    /// if there are none, as after most steps.
    bool take(Output& into) {
        if (empty_) {
            return false;
        }
        CHECK(into.empty());
        std::swap(into, output_);
        empty_ = true;
        return true;
    }

private:
    Output output_;
    bool empty_ = true;  // caches output_.empty(), which every step asks
};

}  // namespace broker::wal
