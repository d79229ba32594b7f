// Term and vote of one partition, in two slots, so that a torn update never loses both.
//
// An update writes the older slot and syncs it; only then is the state durable. Term and vote
// change together, in one write. At boot, the state moves to a new file (temporary name, sync,
// rename, sync of the directory) before the first vote: the slot that was read may exist only in
// the page cache, and the other may be the only durable one.
//
// A slot may also record how far the log was synced, for recovery. No later frame proves that the
// last synced frames were durable; without this record, bit rot in them looks like a write that a
// power loss cut short. Likewise, no later segment names the newest one, so a slot may do that.
//
// Damage to the newer slot would look like a torn update. So each slot may have a mirror, two
// blocks further on, which the same sync covers. Older brokers ignore the mirrors and the newest
// segment, and drop both when they start.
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
inline constexpr std::uint64_t hard_state_slot_bytes = 60;
inline constexpr std::uint64_t hard_state_slot_bytes_max = 100;  // with both trailers
inline constexpr std::uint64_t hard_state_mirror_offset = 2 * hard_state_slot_stride;

/// The log is durable up to `end`, a position in this segment. Segment 0: unknown.
struct SyncedEnd {
    SegmentId segment;
    WalPosition end;

    friend bool operator==(const SyncedEnd&, const SyncedEnd&) = default;
};

/// A segment whose name and size are durable. Only a newer one may replace it. Segment 0: unknown.
struct NewestSegment {
    SegmentId id;
    std::uint64_t size_bytes = 0;  // the log lowers it durably before it truncates the file

    [[nodiscard]] bool is_later_than(const NewestSegment& other) const {
        return id > other.id || (id == other.id && size_bytes < other.size_bytes);
    }
};

/// One slot: {sequence u64, term u64, vote u32, boots u32, cluster u64, node u32, disk u64,
/// partition u32, floor u64, crc u32}, little endian. Two optional trailers follow, each with the
/// crc u32 of the slot so far: at byte 60 the synced end {segment u64, end u64, crc}, at byte 80
/// the newest segment {id u64, size u64, crc}.
struct HardStateSlot {
    std::uint64_t sequence = 0;  // the slot with the larger one is current
    HardState state;
    std::uint32_t boots = 0;  // incarnations on this disk that reached service
    DiskIdentity identity;
    PartitionId partition;
    SyncedEnd synced = {};
    std::optional<NewestSegment> newest = {};  // nullopt: the log does not track it
};
Bytes encode_hard_state_slot(const HardStateSlot& slot);
std::optional<HardStateSlot> decode_hard_state_slot(ByteSpan bytes);

/// Returns the current slot of a file, with the latest trailers of all slots. Errors: damaged, if
/// no slot is readable (assuming "term 0" would permit a second vote); foreign, if it belongs to
/// another cluster, node or disk. A slot of another partition, or one in the position of the other
/// slot, is a misdirected write and counts as unreadable.
Result<HardStateSlot> read_hard_state(ByteSpan file, const DiskIdentity& identity,
                                      PartitionId partition);
/// Whether the slot at this offset, or its mirror, is readable.
bool is_slot_readable(ByteSpan file, std::uint64_t at, PartitionId partition);
/// If one slot is unreadable, a power loss may have cut an update short, or a read error occurred.
bool both_slots_readable(ByteSpan file, PartitionId partition);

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
    void begin(const HardStateSlot& recovered, bool mirrored = false);
    [[nodiscard]] FreshFile& fresh_file() { return fresh_file_; }

    /// Submits a new state and returns its number. Replaces a state that is not being written yet.
    std::uint64_t store(const HardState& state);
    /// The same for the synced end of the log. An end that is not later than the last one is
    /// ignored.
    std::uint64_t store(const SyncedEnd& synced);
    /// The same for the newest segment. Returns 0 if the slots do not track it.
    std::uint64_t store(const NewestSegment& newest);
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
    bool mirrored_ = false;

    HardState writing_;              // in flight
    OpId pending_op_;                // the write or sync of a slot in flight; 0: none
    Bytes slot_bytes_;               // of the slot being written
    std::uint64_t slot_offset_ = 0;  // of the slot, then of its mirror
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
