// The short cuts of ReplicaFiles give the answers of a walk over all segments.
#include "sim/oracle/disk/replica_files.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace brokersim {

TEST_CASE("replica files: a link marks the segments as a walk over all of them does", "[sim]") {
    broker::Random random{1, "links"};
    for (int round = 0; round < 300; ++round) {
        ReplicaFiles files;
        for (std::uint64_t newest = 1; newest <= 30; ++newest) {
            Segment fresh;
            // Most continue the chain. Others leave a part of it behind, or take a former id or
            // file.
            std::uint64_t const id = random.below(12) == 0 ? 1 + random.below(newest) : newest;
            fresh.header.segment = SegmentId{id};
            fresh.header.previous = SegmentId{random.below(8) == 0 ? random.below(id) : id - 1};
            fresh.inode =
                static_cast<std::uint32_t>(random.below(8) == 0 ? random.below(newest) : newest);
            fresh.header_durable = random.below(10) != 0;
            Segment& segment = files.segments[files.insert(fresh)];
            files.segments[random.below(files.segments.size())].header_durable = true;
            for (bool const durably : {false, true}) {
                // Retention removes the oldest segments, not always in order.
                std::size_t const gone = random.below(8) == 0 ? random.below(newest) : newest / 2;
                if (round % 2 == 0 && gone > 0 && gone < files.segments.size()) {
                    files.unlink(files.segments[gone - 1], durably);
                }
                (durably ? segment.linked_durably : segment.linked) = true;
                ReplicaFiles walked = files;
                REQUIRE(files.pass_over_after_link(segment, durably) == walked.pass_over(durably));
                REQUIRE(std::ranges::equal(files.segments, walked.segments,
                                           [=](const Segment& a, const Segment& b) {
                                               return a.usable(durably) == b.usable(durably);
                                           }));
            }
            auto const inode = static_cast<std::uint32_t>(random.below(newest + 1));
            auto const last = std::ranges::find(files.segments.rbegin(), files.segments.rend(),
                                                inode, &Segment::inode);
            REQUIRE(files.segment_of(inode) == (last == files.segments.rend() ? nullptr : &*last));
        }
    }
}

}  // namespace brokersim
