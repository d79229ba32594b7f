// The hard state of one partition: term, vote, and how far its log is synced.
//
// The log alone cannot prove its own end: damage there looks like a write that a power loss cut
// short, or like no write at all. So entries count as durable only once their sync has completed
// and this file has then recorded their end (protocol-aware recovery, Alagappan et al., FAST'18).
//
// The file has three copies of one slot, a block apart. An update overwrites all of them with one
// write, and syncs. The end of the process can cut one copy short and a power loss can tear
// another, so the third has the old or the new state. After the sync each copy has the new one, so
// damage either changes nothing or leaves no readable copy. It never brings back an older vote.
//
// At boot, the state moves to a new file (temporary name, sync, rename, sync of the directory)
// before the first vote: the slot that was read may exist only in the page cache.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/sealed.h"
#include "broker_core/env/disk.h"
#include "broker_core/wal/frame.h"

#include <cstdint>
#include <optional>

namespace broker::wal {

/// The owner of a file. A file of another cluster, node or disk is rejected.
struct DiskIdentity {
    ClusterId cluster;
    BrokerId node;
    DiskUuid disk;

    friend bool operator==(const DiskIdentity&, const DiskIdentity&) = default;
};

inline constexpr std::uint64_t hard_state_slot_stride = 4096;
inline constexpr std::uint64_t hard_state_slot_bytes = 76;
inline constexpr std::uint64_t hard_state_copies = 3;

/// The log is durable up to `end`, a position in this segment. Segment 0: nothing is known. A
/// salvage continues at an earlier position, but in a later segment.
struct SyncedEnd {
    SegmentId segment;
    WalPosition end;

    friend auto operator<=>(const SyncedEnd&, const SyncedEnd&) = default;
};

/// {sequence u64, term u64, vote u32, boots u32, cluster u64, node u32, disk u64, partition u32,
/// floor u64, segment u64, end u64, crc u32}, little endian.
struct HardStateSlot {
    std::uint64_t sequence = 0;  // the slot with the largest one is current
    HardState state;
    std::uint32_t boots = 0;  // incarnations on this disk that reached service
    DiskIdentity identity;
    PartitionId partition;
    SyncedEnd synced = {};
    /// Only in a file of format 1, which knows no end: the size of synced.segment, or 0.
    std::optional<std::uint64_t> format_1_bytes = {};
};
/// The content of the whole file. bytes: an earlier result, whose zeros need not be written again.
Bytes encode_hard_state(const HardStateSlot& slot, Bytes bytes = {});
/// Decodes the slot that the bytes begin with, of either format.
std::optional<HardStateSlot> decode_hard_state_slot(ByteSpan bytes);

/// Returns the current slot of a file. Errors: damaged, if no slot is readable (assuming "term 0"
/// would permit a second vote); foreign, if it belongs to another cluster, node or disk. A slot of
/// another partition is a misdirected write, and counts as unreadable.
Result<HardStateSlot> read_hard_state(ByteSpan file, const DiskIdentity& identity,
                                      PartitionId partition);

/// The open hard-state file of one incarnation.
class HardStateFile {
public:
    HardStateFile(PartitionId partition, const DiskIdentity& identity, Disk& disk, OpIds& ops,
                  Probes& probes)
        : disk_{disk},
          ops_{ops},
          probes_{probes},
          fresh_file_{hard_state_name(partition), disk, ops},
          slot_{.state = {}, .identity = identity, .partition = partition} {}

    /// Starts to move the state to a new file, which holds `recovered` with an incremented boot
    /// count. The caller renames it once fresh_file().prepared(), then syncs the directory.
    void begin(const HardStateSlot& recovered);
    [[nodiscard]] FreshFile& fresh_file() { return fresh_file_; }

    /// Submits a new state and returns its number. Replaces a state that is not being written yet.
    std::uint64_t store(const HardState& state);
    /// The same for the synced end of the log. An end that is not later than the last one is
    /// ignored.
    std::uint64_t store(const SyncedEnd& synced);
    /// Everything up to this number is durable.
    [[nodiscard]] std::uint64_t durable_number() const { return durable_number_; }
    /// The number and the value of the newest term and vote submitted.
    [[nodiscard]] std::uint64_t number() const { return state_number_; }
    [[nodiscard]] const HardState& current() const { return slot_.state; }
    /// Whether that term and vote are durable.
    [[nodiscard]] bool is_current_durable() const { return durable_number_ >= state_number_; }

    /// Returns whether the operation belongs to this file.
    bool on_disk_done(const DiskDone& done);
    /// The state that became durable since the last call, if any.
    std::optional<DurableVote> take_proof();
    /// The disk reported an error: the content of the file is unknown.
    [[nodiscard]] bool failed() const { return failed_ || fresh_file_.failed(); }
    /// Whether the disk had no space for the new file, or for a slot, and has had none since.
    [[nodiscard]] bool lacks_space() const { return rejected_ || fresh_file_.lacks_space(); }
    void retry_rejected();
    /// Whether no write or sync is pending.
    [[nodiscard]] bool idle() const {
        return pending_op_ == OpId{} && !rejected_ && number_ == writing_number_;
    }
    /// The number of incarnations on this disk that reached service, this one included.
    [[nodiscard]] std::uint32_t boots() const { return slot_.boots; }

private:
    std::uint64_t submit();
    void write_slot();
    void submit_write(std::uint64_t from = 0);

    Disk& disk_;
    OpIds& ops_;
    Probes& probes_;
    FreshFile fresh_file_;
    HardStateSlot slot_;  // the newest values submitted, and the sequence of the last slot written

    HardState writing_;  // in flight
    Bytes content_;      // of the file
    OpId pending_op_;    // the write or sync in flight; 0: none
    bool syncing_ = false;
    bool rejected_ = false;  // the slot waits for space

    std::uint64_t number_ = 0;          // calls of store()
    std::uint64_t state_number_ = 0;    // the last one that changed term or vote
    std::uint64_t writing_number_ = 0;  // the one in flight
    std::uint64_t durable_number_ = 0;  // Invariant: durable <= writing <= number.
    std::optional<DurableVote> proof_;
    bool failed_ = false;
};

}  // namespace broker::wal
