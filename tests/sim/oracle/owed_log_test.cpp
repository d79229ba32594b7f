// Tests of what every recovery of a damaged log must find again.
#include "sim/oracle/disk/owed_log.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

constexpr std::uint32_t log_inode = 1;
constexpr std::uint32_t base_inode = 2;
constexpr std::uint64_t frame_length = 100;

/// A segment with one frame per index; a negative one truncates from there on.
ReplicaFiles files_with(std::initializer_list<int> frames) {
    Segment segment;
    segment.inode = log_inode;
    segment.linked = true;
    std::uint64_t at = broker::wal::segment_header_bytes;
    for (int const index : frames) {
        Frame frame;
        frame.offset = static_cast<std::uint32_t>(at);
        frame.end = static_cast<std::uint32_t>(at + frame_length);
        frame.index = LogIndex{static_cast<std::uint64_t>(std::abs(index))};
        frame.truncate = index < 0;
        segment.add(frame);
        at = frame.end;
    }
    ReplicaFiles files;
    files.segments.push_back(std::move(segment));
    return files;
}

void add_base(ReplicaFiles& files, std::uint64_t index) {
    BaseFile base;
    base.index = LogIndex{index};
    base.inode = base_inode;
    base.linked = true;
    files.bases.push_back(base);
}

/// Some byte of the frame at this position is unreadable; -1: of the segment's header.
Unreadable damaged(int frame) {
    std::uint64_t const place = frame < 0 ? 0
                                          : broker::wal::segment_header_bytes +
                                                static_cast<std::uint64_t>(frame) * frame_length;
    return [place](std::uint32_t inode, std::uint64_t begin, std::uint64_t end) {
        return inode == log_inode && begin <= place && place < end;
    };
}

}  // namespace

TEST_CASE("owed log: entries written before the damage", "[sim]") {
    ReplicaFiles const files = files_with({1, 2, 3, 4});

    CHECK(owed_end(files, LogIndex{4}, damaged(0)) == LogIndex{0});
    CHECK(owed_end(files, LogIndex{4}, damaged(2)) == LogIndex{2});
    CHECK(owed_end(files, LogIndex{4}, damaged(4)) == LogIndex{4});  // behind the log
}

TEST_CASE("owed log: entries truncated or replaced after the damage do not count", "[sim]") {
    ReplicaFiles const files = files_with({1, 2, 3, -2, 2, 3});

    CHECK(owed_end(files, LogIndex{3}, damaged(2)) == LogIndex{1});
    CHECK(owed_end(files, LogIndex{3}, damaged(5)) == LogIndex{2});
}

TEST_CASE("owed log: a readable base stands for its entries", "[sim]") {
    ReplicaFiles files = files_with({1, 2, 3, 4});
    add_base(files, 3);

    CHECK(owed_end(files, LogIndex{4}, damaged(0)) == LogIndex{3});
    Unreadable const base = [](std::uint32_t inode, std::uint64_t, std::uint64_t) {
        return inode == base_inode;
    };
    CHECK(owed_end(files, LogIndex{4}, base) == LogIndex{0});
}

TEST_CASE("owed log: a header, or a log behind its base, may hide everything", "[sim]") {
    ReplicaFiles files = files_with({1, 2});
    CHECK(owed_end(files, LogIndex{2}, damaged(-1)) == LogIndex{0});

    // The disk lost the entries up to the base, and those that it shows may be other ones.
    add_base(files, 32);
    CHECK(owed_end(files, LogIndex{2}, damaged(4)) == LogIndex{0});
}

}  // namespace brokersim
