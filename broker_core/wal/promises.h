// Promises: holds sealed replies back until the entries, term and vote that they depend on are
// durable. Only this class can open a seal.
#pragma once

#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/progress.h"

#include <utility>

namespace broker::wal {

class Promises {
public:
    Promises(const Progress& progress, const HardStateFile& hard_state, Outbox& outbox)
        : progress_{progress}, hard_state_{hard_state}, outbox_{outbox} {}

    /// Releases the reply at once if its requirement is already met.
    void add(const Requirement& requirement, Sealed<Reply>&& reply);
    /// Releases the replies whose requirements are met, in the order of add().
    void release_met();
    /// Whether a reply may wait only for the write of an entry, and not for its sync.
    [[nodiscard]] bool awaits_write() const { return awaited_write_ > progress_.written(); }
    /// Drops the promises on entries after `kept`. Output::dropped names their produce parts.
    void drop_after(LogIndex kept);
    /// Drops the messages to peers that a new term makes obsolete.
    void drop_for_new_term();

private:
    struct Pending {
        Pending(const Requirement& needed, Sealed<Reply>&& sealed)
            : requirement{needed}, reply{std::move(sealed)} {}

        Requirement requirement;
        Sealed<Reply> reply;
    };

    [[nodiscard]] bool met(const Requirement& requirement) const;

    const Progress& progress_;
    const HardStateFile& hard_state_;
    Outbox& outbox_;
    Fifo<Pending> pending_;
    LogIndex awaited_write_;  // by the last such reply
};

}  // namespace broker::wal
