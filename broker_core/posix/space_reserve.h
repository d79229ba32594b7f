// SpaceReserve: a file that holds disk space for the moment when no other is free.
//
// A broker must write before it can free space: a start writes the hard state and a new segment,
// and retention writes a base. The file has a name, so its space outlasts a restart. It has no
// content, and a file system that cannot allocate it only leaves the broker without a reserve.
#pragma once

#include <cstdint>

namespace broker::posix {

struct ReserveSize {
    std::uint64_t bytes = 0;
    /// In addition, space for so many of the largest write so far: a start copies the last one of
    /// each log.
    std::uint64_t writes = 0;
};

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
    /// Returns false if the reserve is empty.
    bool release(unsigned attempt);

private:
    int descriptor_ = -1;
    ReserveSize wanted_;
    std::uint64_t largest_write_bytes_ = 0;
    std::uint64_t size_bytes_ = 0;
};

}  // namespace broker::posix
