// SpaceReserve: a file that holds disk space for the moment when no other is free.
//
// A broker must write before it can free space: a start writes the hard state and a new segment,
// and retention writes a base. The file has a name, so its space outlasts a restart. It has no
// content, and a file system that cannot allocate it only leaves the broker without a reserve.
#pragma once

#include <cstdint>

namespace broker::posix {

class SpaceReserve {
public:
    SpaceReserve() = default;
    SpaceReserve(const SpaceReserve&) = delete;
    SpaceReserve& operator=(const SpaceReserve&) = delete;
    ~SpaceReserve();

    /// directory: a descriptor. Takes over the file of an earlier start, and fills it.
    void open(int directory, std::uint64_t wanted_bytes);
    /// Allocates as much of what is missing as the disk has.
    void fill();
    /// Gives a part back to the file system, twice as much with each attempt of one operation.
    /// Returns false if the reserve is empty.
    bool release(unsigned attempt);

private:
    int descriptor_ = -1;
    std::uint64_t wanted_bytes_ = 0;
    std::uint64_t size_bytes_ = 0;
};

}  // namespace broker::posix
