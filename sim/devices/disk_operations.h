// DiskOperations: the operations of one simulated disk that were submitted and have not completed.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::OpId;

/// Decides how long each disk operation takes. The world implements it.
class DiskTimer {
public:
    DiskTimer() = default;
    DiskTimer(const DiskTimer&) = delete;
    DiskTimer& operator=(const DiskTimer&) = delete;
    virtual ~DiskTimer() = default;
    enum class Op : std::uint8_t { write, sync, name, read, write_and_sync };
    /// Arranges that complete(slot) is called later.
    virtual void schedule(Op op, std::uint32_t slot) = 0;
};

struct DiskOperation {
    enum class Kind : std::uint8_t {
        create,
        write,
        sync,
        truncate,
        allocate,
        rename,
        remove,
        sync_dir,
        read,
    };

    OpId id;
    std::uint64_t number = 0;  // counts submissions, from 1
    Kind kind = Kind::write;
    std::uint32_t inode = 0;
    std::uint64_t offset = 0;  // truncate, allocate: the new file size
    std::uint64_t covers = 0;  // sync, sync_dir: the last change that it makes durable
    std::uint64_t length = 0;  // read: bytes wanted
    Bytes data;
    std::string from;  // create, remove, read: the name
    std::string to;
    bool in_flight = false;
    bool then_syncs = false;  // of a write

    [[nodiscard]] bool is_write() const { return kind == Kind::write; }
    [[nodiscard]] bool is_sync() const { return kind == Kind::sync || kind == Kind::sync_dir; }
};

class DiskOperations {
public:
    explicit DiskOperations(DiskTimer& timer) : timer_{timer} {}

    /// Adds an operation and schedules its completion. The caller fills in the fields of its kind.
    DiskOperation& submit(OpId id, DiskOperation::Kind kind, bool then_syncs = false);
    [[nodiscard]] const DiskOperation& at(std::uint32_t slot) const { return slots_[slot]; }
    /// All slots, also those whose operation is no longer in flight.
    [[nodiscard]] const std::vector<DiskOperation>& slots() const { return slots_; }
    /// Marks the operation in `slot` as completed. The reference is valid until the next submit().
    DiskOperation& complete(std::uint32_t slot);
    /// Cancels the last `count` submissions, to simulate a process that died before it made them.
    /// Requires that none of them has completed.
    void retract(std::uint64_t count);
    /// Removes and returns all operations in flight, ascending by id. For crashes.
    std::vector<DiskOperation> take_all();
    /// Counts a synchronous read, as during a boot.
    void count_read_at_once() { ++reads_at_once_; }

    [[nodiscard]] std::size_t in_flight() const { return slots_.size() - free_slots_.size(); }
    [[nodiscard]] bool none_in_flight() const { return in_flight() == 0; }
    [[nodiscard]] bool write_in_flight() const { return writes_in_flight_ > 0; }
    [[nodiscard]] bool sync_in_flight() const { return syncs_in_flight_ > 0; }
    [[nodiscard]] std::uint32_t syncs_in_flight() const { return syncs_in_flight_; }
    [[nodiscard]] std::uint64_t submitted() const { return submitted_; }
    [[nodiscard]] std::uint64_t completed() const { return completed_; }
    [[nodiscard]] std::uint64_t reads_at_once() const { return reads_at_once_; }

private:
    DiskOperation& release(std::uint32_t slot);

    DiskTimer& timer_;
    std::vector<DiskOperation> slots_;
    std::vector<std::uint32_t> free_slots_;
    std::uint64_t submitted_ = 0;
    std::uint64_t completed_ = 0;
    std::uint64_t reads_at_once_ = 0;
    // Invariant: these equal the numbers of writes and syncs in flight.
    std::uint32_t writes_in_flight_ = 0;
    std::uint32_t syncs_in_flight_ = 0;
};

}  // namespace brokersim
