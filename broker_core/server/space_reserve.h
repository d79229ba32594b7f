// SpaceReserve: holds disk space for the moment when no other is free, and decides who gets it.
//
// A broker must write before it can free space: a start writes the hard state and a new segment,
// and retention writes a base, after an entry that follows all waiting ones. Only such essential
// operations spend the reserve, and it is refilled before records get space again. The real and the
// simulated disk both ask this class, before each operation and after each one that lacks space.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/env/reserve_file.h"

#include <cstdint>

namespace broker::server {

/// A disk operation that may need space.
struct SpaceDemand {
    enum class Kind : std::uint8_t { name, write, allocate, sync, none };

    Kind kind = Kind::none;
    bool file_is_essential = false;  // Disk::mark_essential()
    std::uint64_t bytes = 0;         // write: its length; allocate: the size of the file
};

class SpaceReserve {
public:
    /// The file must outlive this object.
    explicit SpaceReserve(ReserveFile& file) : file_{file} {}

    /// Takes over the file of an earlier start, and fills it. Creates none for 0 bytes. A later
    /// call may want more.
    void keep(const ReserveSize& wanted);

    /// Call before the operation. false: the disk must reject it with no_space.
    [[nodiscard]] bool admit(const SpaceDemand& demand);

    /// Call after the operation has lacked space; attempts count from 0. Returns whether the disk
    /// should try it again.
    [[nodiscard]] bool release_for(const SpaceDemand& demand, unsigned attempt);

    /// The bytes that the file holds beyond the space for starts and bases.
    [[nodiscard]] std::uint64_t spare_bytes() const;

private:
    /// Grows the file towards its wanted size. Returns false if free space ran out first.
    bool fill();
    void plan_for_entries();

    ReserveFile& file_;
    bool is_open_ = false;
    ReserveSize wanted_;
    std::uint64_t largest_write_bytes_ = 0;
    std::uint64_t size_bytes_ = 0;
    std::uint64_t kept_bytes_ = 0;       // for starts and bases
    std::uint64_t entry_bytes_ = 0;      // the part of wanted_.entry_bytes that it is to hold
    std::uint64_t inherited_bytes_ = 0;  // from an earlier start, beyond wanted_.bytes
};

}  // namespace broker::server
