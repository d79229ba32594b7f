// Progress: what a leader knows about one member's log, and the flow control of its appends.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace broker::raft {

/// Three modes. Probing: one append at a time until a matching entry is found. Replicating: appends
/// are pipelined, up to a window of messages and bytes. Installing: entries that the member needs
/// are only in the snapshot, which is sent chunk by chunk, one at a time.
/// Invariant: match < next. Every entry <= match is stored on the member and equal to the leader's.
class Progress {
public:
    explicit Progress(LogIndex next) : next_{next} {}

    [[nodiscard]] LogIndex match() const { return match_; }
    [[nodiscard]] LogIndex next() const { return next_; }
    [[nodiscard]] bool replicating() const { return mode_ == Mode::replicating; }
    [[nodiscard]] bool installing() const { return mode_ == Mode::installing; }
    [[nodiscard]] bool may_send(const RaftTuning& tuning) const {
        switch (mode_) {
            case Mode::probing:
                return !waiting_;
            case Mode::replicating:
                return in_flight_.size() < tuning.max_inflight &&
                       bytes_in_flight_ < tuning.max_inflight_bytes;
            case Mode::installing:
                break;
        }
        return false;
    }

    /// An append up to the entry `last` was sent, with `bytes` of payload.
    void sent(LogIndex last, std::uint64_t bytes) {
        if (mode_ != Mode::replicating) {
            waiting_ = true;
            return;
        }
        if (last >= next_) {
            next_ = last.next();
            in_flight_.push_back(InFlight{last, bytes});
            bytes_in_flight_ += bytes;
        }
    }

    /// The member confirmed all entries up to `index`. Returns whether `match` advanced.
    bool accepted(LogIndex index) {
        while (!in_flight_.empty() && in_flight_.front().last <= index) {
            pop_in_flight();
        }
        forgets_since_.reset();
        bool const news = index > match_;
        if (news) {
            match_ = index;
            idle_periods_ = 0;
        }
        if (next_ <= match_) {
            next_ = match_.next();
        }
        // While a snapshot is sent, only an index at or beyond its end proves that it arrived.
        if (mode_ == Mode::probing || (mode_ == Mode::installing && index >= installs_)) {
            mode_ = Mode::replicating;
            next_ = match_.next();
        }
        waiting_ = false;
        return news;
    }
    /// The last entry of the member that may match, as its rejection names it.
    struct Gap {
        LogIndex hint;
        Term term;

        friend bool operator==(const Gap&, const Gap&) = default;
    };
    /// The member rejected an append after `index`; `retry` is where the logs may match. Returns
    /// whether the leader should send again from there now. Datagrams overtake each other, so while
    /// replicating a rejection usually means that an earlier append is still in flight. Only a gap
    /// that persists for `patience` is a loss; going back earlier would resend the whole window for
    /// each rejection.
    bool rejected(LogIndex index, Gap gap, LogIndex retry, Time now, Duration patience) {
        if (index <= match_ || mode_ == Mode::installing ||
            (mode_ == Mode::probing && next_ != index.next())) {
            return false;
        }
        if (mode_ == Mode::replicating) {
            if (next_ == match_.next()) {
                return false;  // nothing is in flight: it answers an append before the last probe
            }
            if (gap_ != gap) {  // `retry` also moves when the leader compacts
                gap_ = gap;
                gap_since_ = now;
            }
            if (now < gap_since_ + patience) {
                return false;
            }
        }
        probe(retry < match_ ? match_.next() : retry.next());
        return true;
    }
    /// The member rejected an entry that it had confirmed. A single such rejection may be a delayed
    /// message. If the member still rejects after `patience`, it has lost entries: it matches at
    /// most up to `retry`, and is probed from there. Returns whether the leader should send again
    /// now.
    bool forgot(LogIndex retry, Time now, Duration patience) {
        if (!forgets_since_) {
            forgets_since_ = now;
        }
        if (now < *forgets_since_ + patience) {
            return false;
        }
        forgets_since_.reset();
        match_ = std::min(match_, retry);
        probe(match_.next());
        return true;
    }
    /// Heartbeats of this round and of later ones leave after the last probe or chunk.
    void sent_before_round(std::uint64_t round) { round_after_send_ = round; }
    /// The member answered a heartbeat of this round, which says nothing about its log. If that
    /// heartbeat left after a probe or chunk that has no reply yet, the leader takes the message
    /// for lost (as TCP does in RFC 8985). Earlier heartbeats prove nothing: on a narrow link,
    /// copies in answer to them would delay the next message, which would get even more copies.
    void alive(std::uint64_t round) {
        if (round >= round_after_send_) {
            waiting_ = false;
            offset_ = std::exchange(earlier_offset_, std::nullopt).value_or(offset_);
        }
    }
    /// The leader has checked its quorum, and the next period begins.
    void begin_period() { ++idle_periods_; }

    /// The member needs entries that only the snapshot up to `index` covers.
    void install(LogIndex index) {
        clear_in_flight();
        catches_up_ = true;
        idle_periods_ = 0;
        mode_ = Mode::installing;
        installs_ = index;
        offset_ = 0;
        earlier_offset_.reset();
        waiting_ = false;
    }
    /// The snapshot being sent, and the offset of its next chunk.
    [[nodiscard]] LogIndex installs() const { return installs_; }
    [[nodiscard]] std::uint64_t chunk_offset() const { return offset_; }
    [[nodiscard]] bool may_send_chunk() const { return mode_ == Mode::installing && !waiting_; }
    void chunk_sent() { waiting_ = true; }
    /// The member requested the chunk at `offset`. Returns whether the leader should send it now.
    /// It does so only if the offset advances: answering duplicated or late requests would multiply
    /// the chunks in flight (RFC 1123, 4.2.3.1). A member that has lost its chunks gets the earlier
    /// one after the next heartbeat.
    bool chunk_wanted(std::uint64_t offset) {
        if (offset <= offset_) {
            earlier_offset_ = offset;
            return false;
        }
        idle_periods_ = 0;
        offset_ = offset;
        earlier_offset_.reset();
        waiting_ = false;
        return true;
    }

    /// The member holds all that is committed.
    void caught_up() { catches_up_ = false; }
    /// The entry behind which the log must stay whole, so that the member needs no other snapshot
    /// after the one that it received or is receiving; nothing: it needs none, or it has stopped
    /// making progress.
    [[nodiscard]] std::optional<LogIndex> continues_behind() const {
        constexpr std::uint32_t patience = 5;  // election timeouts
        if (!catches_up_ || idle_periods_ > patience) {
            return std::nullopt;
        }
        return mode_ == Mode::installing ? installs_ : match_;
    }

    LogIndex synced;            // matches the leader's log and survives a power loss of the member
    std::uint64_t reading = 0;  // number of the raft::ReadBack in flight for it; 0: none

private:
    enum class Mode : std::uint8_t { probing, replicating, installing };
    struct InFlight {
        LogIndex last;
        std::uint64_t bytes;
    };

    void probe(LogIndex next) {
        clear_in_flight();
        gap_.reset();
        mode_ = Mode::probing;
        next_ = next;
        waiting_ = false;
    }
    void pop_in_flight() {
        bytes_in_flight_ -= in_flight_.front().bytes;
        in_flight_.pop_front();
    }
    void clear_in_flight() {
        in_flight_.clear();
        bytes_in_flight_ = 0;
    }

    LogIndex match_;
    LogIndex next_;
    Mode mode_ = Mode::probing;
    bool waiting_ = false;                // probing or installing: for a reply
    std::uint64_t round_after_send_ = 0;  // of the last probe or chunk
    Fifo<InFlight> in_flight_;            // appends without a reply, ascending
    std::uint64_t bytes_in_flight_ = 0;
    std::optional<Gap> gap_;  // replicating: where its log ended at a rejection
    Time gap_since_;
    std::optional<Time> forgets_since_;  // since when it rejects entries that it had confirmed
    LogIndex installs_;
    std::uint64_t offset_ = 0;
    std::optional<std::uint64_t> earlier_offset_;  // the last request that made no progress
    bool catches_up_ = false;                      // since it needed a snapshot
    std::uint32_t idle_periods_ = 0;  // of check-quorum, since it last received something
};

}  // namespace broker::raft
