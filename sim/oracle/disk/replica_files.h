// ReplicaFiles: the log files of one replica on one disk, and which of them make up its log.
//
// A log is a chain of segments: each names the one before it. The newest base stands for all
// entries up to its index, so the chain may begin anywhere at or before the entry behind it.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/wal/hard_state.h"
#include "sim/oracle/disk/segment.h"

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace brokersim {

using broker::LogIndex;
using broker::SegmentId;
using broker::Term;

/// Whether some of these bytes of a file permanently read as something else than was written.
/// Empty: none do. A file that is lost or cut is also unreadable beyond its former end.
using Unreadable = std::function<bool(std::uint32_t inode, std::uint64_t begin, std::uint64_t end)>;

/// What the file of a snapshot says of the log.
struct BaseFile {
    LogIndex index;
    Term term;
    std::uint32_t inode = 0;
    bool installed = false;
    bool content_durable = false;
    bool linked = false;
    bool linked_durably = false;

    /// Nothing while the part with these fields is not whole.
    static std::optional<BaseFile> parse(ByteSpan data);
};

/// durably: as a power loss would leave them; else as a crash of the process would.
struct ReplicaFiles {
    broker::Fifo<Segment> segments;  // ascending by id
    std::vector<BaseFile> bases;     // ascending by index
    broker::wal::SyncedEnd synced;   // by the durable hard state

    /// Adds a segment in its place by id, instead of a former one with that id. Returns the place.
    std::size_t insert(Segment fresh);
    /// nullptr: there is none with this id.
    [[nodiscard]] Segment* segment_with(SegmentId id);
    /// nullptr: the inode is no segment, or no base, of this log.
    [[nodiscard]] Segment* segment_of(std::uint32_t inode);
    [[nodiscard]] BaseFile* base_of(std::uint32_t inode);
    void write_base(std::uint32_t inode, ByteSpan data);
    /// nullptr: the log has no base.
    [[nodiscard]] const BaseFile* newest_base(bool durably) const;
    /// The place of the segment that a recovery begins with; segments.size(): none.
    [[nodiscard]] std::size_t chain_start(LogIndex base, bool durably) const;
    /// The place of the segment that begins a new chain behind the base. It may have no name yet.
    [[nodiscard]] std::size_t chain_behind(LogIndex base) const;
    /// Whether a segment from the place `start` on has a frame that truncates the entry at `index`.
    [[nodiscard]] bool truncates(std::size_t start, LogIndex index, bool durably) const;
    [[nodiscard]] std::vector<const Segment*> durable_chain() const;
    /// Marks the segments that are no part of the log. Returns whether a mark changed.
    bool pass_over(bool durably);
    /// The same after this segment got its name, in constant time if it only extends the chain.
    bool pass_over_after_link(const Segment& segment, bool durably);
    /// Takes the name of the segment. Returns whether it had one.
    bool unlink(Segment& segment, bool durably);
    /// Call when segments change in any other way.
    void forget_chains() { chains_ = {}; }

private:
    /// Each file with every segment that it has been.
    std::set<std::pair<std::uint32_t, SegmentId>> ids_by_inode_;
    /// What the last walk found, and what links and unlinks have changed since.
    struct Chain {
        std::optional<SegmentId> end;  // its newest segment; nothing: the next link needs a walk
        SegmentId unlinked;            // the newest one that has lost its name
    };
    std::array<Chain, 2> chains_;  // by `durably`
};

}  // namespace brokersim
