// Application: the poll loop of a member, with the work that Kafka's clients do inside poll().
//
// Each turn gives up and takes partitions as the group demands, and then handles one batch of
// records. The loop commits before it gives a partition up. Automatic commits name the records that
// a poll has returned: the Java client sends them inside the next poll, when those are handled, but
// librdkafka sends them from its own thread, perhaps earlier.
#pragma once

#include "sim/clients/group/fetcher.h"
#include "sim/clients/group/member_offsets.h"
#include "sim/clients/group/membership.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class Application {
public:
    Application(const MemberContext& context, Membership& membership, MemberOffsets& offsets,
                Fetcher& fetcher, broker::Random random)
        : context_{context},
          membership_{membership},
          offsets_{offsets},
          fetcher_{fetcher},
          random_{random},
          polled_at_{context.now()},
          commit_at_{context.now() + context.config.commit_every} {}

    /// Runs the loop until it must wait, then the client's background work.
    void work();
    [[nodiscard]] Time deadline() const;

    /// A stalled application stands still where it is; the client's background work goes on.
    void set_stalled(bool is_stalled) { is_stalled_ = is_stalled; }
    /// Ends the loop after the present batch: commits, and leaves the group.
    void close() { is_closing_ = true; }
    [[nodiscard]] bool is_closing() const { return is_closing_; }
    [[nodiscard]] bool has_left() const { return has_left_; }
    [[nodiscard]] bool is_handling() const { return batch_ && !awaits_commit_; }
    /// Whether the loop waits in poll(), with every handled record committed.
    [[nodiscard]] bool is_idle() const { return !batch_ && !offsets_.has_uncommitted(); }
    [[nodiscard]] const PartitionSet& owned() const { return owned_; }

private:
    /// Each returns whether the loop can go on at once.
    bool advance();
    bool poll();
    bool handle();
    /// Begins a synchronous commit, unless it is needless or has just been tried. Returns whether
    /// the loop must wait for it.
    bool commits_first();
    void commit_and_wait();
    /// generation: negative for a revocation.
    void own(PartitionSet partitions, std::int32_t generation = -1);
    void commit_if_due();
    [[nodiscard]] bool is_outside_poll() const { return batch_ || is_stalled_; }
    [[nodiscard]] bool commits_in_background() const {
        return context_.config.commit == CommitMode::automatic && !context_.is_java();
    }

    MemberContext context_;
    Membership& membership_;
    MemberOffsets& offsets_;
    Fetcher& fetcher_;
    broker::Random random_;
    PartitionSet owned_;
    std::optional<Fetcher::Batch> batch_;
    std::size_t handled_ = 0;         // records of the batch
    std::optional<Time> handled_at_;  // of the record in work
    Time polled_at_;                  // never: the member has left for lack of polls
    Time commit_at_;
    bool awaits_commit_ = false;
    bool has_tried_commit_ = false;  // before the revocation at hand
    bool is_stalled_ = false;
    bool is_closing_ = false;
    bool has_left_ = false;
};

}  // namespace brokersim
