// Tests of the scan of one segment: its fingerprint, and the end of the file that was not read.
#include "broker_core/wal/segment_scan.h"

#include "tests/broker_core/wal/log_bench.h"

#include <set>

namespace broker::wal {
namespace {

using test::LogBench;

constexpr std::uint64_t gibibyte = 1U << 30U;

/// A segment of three frames. Each claims that those before it are durable, and has a payload that
/// is zero but for its first byte.
Bytes segment_with_zeros() {
    SegmentHeader const header{.segment = SegmentId{1}, .first_index = LogIndex{1}};
    Bytes bytes = encode_segment_header(header);
    std::uint32_t chain = segment_header_crc(bytes);
    Bytes payload(1500);
    payload.front() = std::byte{1};
    for (std::uint64_t index = 1; index <= 3; ++index) {
        bytes.resize(frame_start(bytes.size()));
        FrameHeader const frame{.flags = frame_entry | frame_group_end,
                                .index = LogIndex{index},
                                .term = Term{1},
                                .frontier = WalPosition{bytes.size()},
                                .previous = chain};
        chain = encode_frame(bytes, frame, payload, header.segment, bytes.size());
    }
    return bytes;
}

/// Scans a file of a gibibyte that begins with the bytes, of which the last zeros were not read.
SegmentScan scan_sparse(Bytes bytes) {
    while (bytes.back() == std::byte{0}) {
        bytes.pop_back();
    }
    std::uint64_t const unwritten = gibibyte - bytes.size();
    return scan_segment(
        FileImage{segment_name(PartitionId{}, SegmentId{1}), std::move(bytes), {}, unwritten});
}

}  // namespace

TEST_CASE("wal boot: every byte of a segment counts for its fingerprint", "[wal]") {
    WalTuning tuning = test::manual_groups();
    LogBench bench{tuning};
    for (int group = 0; group < 6; ++group) {
        bench.append_group(1, 190);
        bench.settle();
    }
    FileImage image;
    image.name = segment_name(PartitionId{}, SegmentId{1});
    image.bytes = bench.disk.content(image.name);
    image.bytes.resize(4096);
    SegmentScan const sound = scan_segment(image);
    REQUIRE(sound.frames.size() == 6);
    REQUIRE(scan_segment(image).fingerprint == sound.fingerprint);

    // Two wrong reads must differ from each other, too.
    std::set<std::uint64_t> prints{sound.fingerprint};
    for (std::size_t at = 0; at < image.bytes.size(); ++at) {
        FileImage misread = image;
        misread.bytes[at] ^= std::byte{0x10};
        prints.insert(scan_segment(misread).fingerprint);
    }
    CHECK(prints.size() == image.bytes.size() + 1);
}

TEST_CASE("wal boot: a scan holds only those unwritten bytes that a frame covers", "[wal]") {
    Bytes bytes = segment_with_zeros();
    std::size_t const size = bytes.size();
    std::size_t const last = size - frame_bytes(1500);
    std::size_t frames = 3;
    bool is_damage = false;
    SECTION("sound frames") {}
    SECTION("a torn payload") {
        bytes[last + frame_header_bytes] = std::byte{0};
        frames = 2;
    }
    SECTION("a torn header") {
        bytes.resize(last + 18);
        frames = 2;
    }
    SECTION("damage before a frame that ends in the unwritten bytes") {
        bytes[last - 100] = std::byte{1};
        frames = 1;
        is_damage = true;
    }

    SegmentScan const scan = scan_sparse(bytes);

    CHECK(scan.frames.size() == frames);
    CHECK(later_frame_claims(scan) == is_damage);
    CHECK(scan.size_bytes == gibibyte);
    CHECK(scan.held_bytes <= sector_end(size));
}

}  // namespace broker::wal
