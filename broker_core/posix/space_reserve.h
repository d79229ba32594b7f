// SpaceReserve: a file that holds disk space for the moment when no other is free.
//
// A broker must write before it can free space: a start writes the hard state and a new segment,
// and retention writes a base, after an entry that follows all waiting ones. The file has a name,
// so its space outlasts a restart. It has no content, and a file system that cannot allocate it
// only leaves the broker without a reserve.
#pragma once

#include "broker_core/env/disk.h"

#include <cstdint>

namespace broker::posix {

class SpaceReserve {
public:
    SpaceReserve() = default;
    SpaceReserve(const SpaceReserve&) = delete;
    SpaceReserve& operator=(const SpaceReserve&) = delete;
    ~SpaceReserve();

    /// directory: a descriptor. Takes over the file of an earlier start, and fills it. Creates none
    /// for 0 bytes. A later call may want more.
    void open(int directory, ReserveSize wanted);
    void note_write(std::uint64_t bytes);
    /// Grows the file to its wanted size, as far as free space allows.
    void fill();
    /// Gives a part back to the file system, twice as much with each attempt of one operation.
    /// Each attempt costs a sync, so the first gives at least `needed_bytes`, if they are known.
    /// Returns false if the reserve is empty.
    bool release(unsigned attempt, std::uint64_t needed_bytes = 0);
    /// What the file holds beyond the space for starts and bases.
    [[nodiscard]] std::uint64_t spare_bytes() const;

private:
    void plan_for_entries();

    int descriptor_ = -1;
    ReserveSize wanted_;
    std::uint64_t largest_write_bytes_ = 0;
    std::uint64_t size_bytes_ = 0;
    std::uint64_t kept_bytes_ = 0;       // for starts and bases
    std::uint64_t entry_bytes_ = 0;      // the part of wanted_.entry_bytes that it is to hold
    std::uint64_t inherited_bytes_ = 0;  // from an earlier start, beyond wanted_.bytes
};

}  // namespace broker::posix
