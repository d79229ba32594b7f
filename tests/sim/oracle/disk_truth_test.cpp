// Examples for DiskTruth: which frames and votes it counts as written, durable and owed.
#include "sim/oracle/disk_truth.h"

#include "broker_core/base/random.h"
#include "broker_core/wal/wal.h"
#include "sim/oracle/disk/owed_log.h"
#include "sim/oracle/disk/segment.h"
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

namespace brokersim {
namespace {

namespace wal = broker::wal;
using broker::Time;
using test::ManualDisk;

constexpr wal::DiskIdentity identity{broker::ClusterId{1}, broker::BrokerId{1},
                                     broker::DiskUuid{1}};

}  // namespace

TEST_CASE("disk truth: a frame that comes in many pieces is found where other bytes stood",
          "[sim]") {
    constexpr broker::SegmentId segment{1};
    std::uint64_t const first = wal::frame_start(wal::segment_header_bytes);
    broker::Bytes const payload(40, std::byte{7});
    auto const frame = [&](std::uint64_t offset, std::uint64_t index) {
        wal::FrameHeader header;
        header.flags = wal::frame_entry;
        header.index = LogIndex{index};
        header.term = broker::Term{1};
        broker::Bytes bytes;
        wal::encode_frame(bytes, header, payload, segment, offset);
        return bytes;
    };
    broker::Bytes const one = frame(first, 1);
    std::uint64_t const second = first + one.size();
    broker::Bytes const two = frame(second, 2);
    Segment file;
    file.header.segment = segment;

    file.read(first, broker::Bytes(one.size()), false);  // what the file held before
    file.read(first, one, false);
    for (std::size_t at = 0; at < two.size(); at += 24) {
        std::size_t const size = std::min<std::size_t>(24, two.size() - at);
        file.read(second + at, broker::ByteSpan{two}.subspan(at, size), false);
    }

    REQUIRE(file.frames().size() == 2);
    CHECK(file.frames()[1].index == LogIndex{2});
}

TEST_CASE("disk truth: a rejected write may have happened in part, and comes again", "[sim]") {
    constexpr std::uint64_t first = wal::segment_header_bytes;
    Segment file;
    file.header.segment = broker::SegmentId{1};
    wal::FrameHeader header;
    header.flags = wal::frame_entry;
    header.index = LogIndex{1};
    broker::Bytes bytes(first);
    wal::encode_frame(bytes, header, broker::Bytes(200, std::byte{7}), file.header.segment, first);
    auto const write = [&](std::size_t begin, std::size_t end) {
        file.read(begin, broker::ByteSpan{bytes}.subspan(begin, end - begin), false);
    };

    write(100, first);  // the rest of the header, once more
    write(first, first + 20);
    write(first + 20, first + 150);  // rejected
    write(first + 20, first + 90);
    CHECK(file.frames().empty());
    write(first + 90, bytes.size());

    CHECK(file.frames().size() == 1);
}

TEST_CASE("disk truth: each power loss leaves the frames of its own remains", "[sim]") {
    Segment file;
    file.header.segment = SegmentId{1};
    Bytes bytes(wal::segment_header_bytes);
    auto const add_frame = [&](std::uint64_t index) {
        wal::FrameHeader header;
        header.flags = wal::frame_entry;
        header.index = LogIndex{index};
        wal::encode_frame(bytes, header, Bytes(40, std::byte{7}), SegmentId{1}, bytes.size());
    };
    FileBytes media;
    auto const frames_after_loss = [&] {
        file.lose_power();
        file.survive(media);
        return file.frames().size();
    };
    add_frame(1);
    add_frame(2);
    media.write(0, bytes);
    CHECK(frames_after_loss() == 2);
    CHECK(frames_after_loss() == 2);

    std::size_t const synced = bytes.size();
    add_frame(3);
    file.read(synced, ByteSpan{bytes}.subspan(synced), false);
    CHECK(frames_after_loss() == 2);  // the write never reached the media

    media.write(synced - 1, Bytes(1));  // a sync has lied, and the size stays the same
    CHECK(frames_after_loss() == 1);
}

TEST_CASE("disk truth: frames are found however their pieces overlap and interleave", "[sim]") {
    constexpr std::size_t frames = 6;
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        broker::Random random{seed, "test.truth.pieces"};
        Segment file;
        file.header.segment = SegmentId{1};
        struct Write {
            std::uint64_t begin;
            std::uint64_t next;
            std::uint64_t end;
        };
        std::vector<Write> pending;
        Bytes wanted(wal::segment_header_bytes);
        for (std::size_t index = 1; index <= frames; ++index) {
            wal::FrameHeader header;
            header.flags = wal::frame_entry;
            header.index = LogIndex{index};
            std::uint64_t const at = wal::frame_start(wanted.size());
            wanted.resize(at);
            wal::encode_frame(wanted, header, Bytes(1 + random.below(900), std::byte{7}),
                              file.header.segment, at);
            pending.push_back(Write{at, at, wanted.size()});
        }
        Bytes content(wanted.size() + 100, std::byte{0xee});  // a recycled file
        while (!pending.empty()) {
            Write& write = pending[random.below(pending.size())];
            if (random.below(8) == 0) {
                file.read(0, content, false);  // a failed write: the disk reports the whole file
                write.next = write.begin;
                continue;
            }
            ByteSpan const piece =
                ByteSpan{wanted}.subspan(write.next, 1 + random.below(write.end - write.next));
            std::ranges::copy(piece, content.begin() + static_cast<std::ptrdiff_t>(write.next));
            file.read(write.next, piece, false);
            write.next += piece.size();
            std::erase_if(pending, [](const Write& one) { return one.next == one.end; });
        }
        INFO("seed " << seed);
        REQUIRE(file.frames().size() == frames);
    }
}

TEST_CASE("disk truth: an entry is written with its write and durable with its sync", "[sim]") {
    DiskTruth truth{1, 1};
    ManualDisk disk{1, truth};
    broker::OpIds ops;
    broker::Probes probes;
    wal::Wal log{broker::WalTuning{}, identity, PartitionId{}, disk.disk, ops, probes};
    REQUIRE(log.boot().has_value());
    while (disk.pending() > 0) {
        log.on_disk_done(Time{}, disk.complete_at(0));
    }
    Bytes const payload(10);

    log.append(Time{}, LogIndex{1}, Term{0}, false, payload);
    log.flush();
    CHECK(truth.written_log(1, PartitionId{}).last_index() == LogIndex{0});
    log.on_disk_done(Time{}, disk.complete_at(0));
    CHECK(truth.written_log(1, PartitionId{}).last_index() == LogIndex{1});
    CHECK(truth.durable_log(1, PartitionId{}).last_index() == LogIndex{0});
    log.on_disk_done(Time{}, disk.complete_at(0));

    CHECK(truth.durable_log(1, PartitionId{}).last_index() == LogIndex{1});
}

TEST_CASE("disk truth: a stored vote is durable with its sync, and a power loss keeps it",
          "[sim]") {
    DiskTruth truth{1, 1};
    ManualDisk disk{1, truth};
    broker::OpIds ops;
    broker::Probes probes;
    wal::Wal log{broker::WalTuning{}, identity, PartitionId{}, disk.disk, ops, probes};
    REQUIRE(log.boot().has_value());
    while (disk.pending() > 0) {
        log.on_disk_done(Time{}, disk.complete_at(0));
    }
    HardState const vote{Term{4}, broker::BrokerId{2}};

    log.store(vote);
    log.on_disk_done(Time{}, disk.complete_at(0));
    CHECK(truth.hard_state(1, PartitionId{}) == HardState{});
    log.on_disk_done(Time{}, disk.complete_at(0));
    CHECK(truth.hard_state(1, PartitionId{}) == vote);
    disk.crash_power();

    CHECK(truth.hard_state(1, PartitionId{}) == vote);
}

TEST_CASE("disk truth: truncated entries are not owed, even if the truncation is damaged",
          "[sim]") {
    DiskTruth truth{1, 1};
    ManualDisk disk{1, truth};
    broker::OpIds ops;
    broker::Probes probes;
    wal::Wal log{broker::WalTuning{}, identity, PartitionId{}, disk.disk, ops, probes};
    REQUIRE(log.boot().has_value());
    auto const complete_all = [&] {
        log.flush();
        while (disk.pending() > 0) {
            log.on_disk_done(Time{}, disk.complete_at(0));
        }
    };
    complete_all();
    Bytes const payload(10);
    for (std::uint64_t index = 1; index <= 3; ++index) {
        log.append(Time{}, LogIndex{index}, Term{0}, false, payload);
    }
    complete_all();
    std::uint64_t const end_of_entries =
        truth.files(1, PartitionId{}).segments.back().frames().back().end;
    log.truncate(Time{}, LogIndex{2}, Term{0});
    complete_all();
    REQUIRE(truth.durable_log(1, PartitionId{}).last_index() == LogIndex{1});

    // The log up to the damage has entries 2 and 3, which no recovery has to return.
    Unreadable const truncation = [&](std::uint32_t, std::uint64_t, std::uint64_t end) {
        return end > end_of_entries;
    };

    CHECK(owed_end(truth.files(1, PartitionId{}), LogIndex{1}, truncation) == LogIndex{1});
}

TEST_CASE("disk truth: an installed base replaces a log that has truncated its last entry",
          "[sim]") {
    std::vector<Link> const committed{{Term{1}, 11}, {Term{1}, 12}, {Term{1}, 13}};
    DiskTruth truth{1, 1, [&](PartitionId, LogIndex last, Term) {
                        FoldedLog log;
                        while (log.last_index() < last) {
                            log.append(committed.at(log.last_index().value()));
                        }
                        return log;
                    }};
    ManualDisk disk{1, truth};
    broker::OpIds ops;
    broker::Probes probes;
    std::optional<wal::Wal> log;
    auto const complete_all = [&] {
        log->flush();
        while (disk.pending() > 0) {
            log->on_disk_done(Time{}, disk.complete_at(0));
        }
    };
    auto const restart = [&] {
        log.reset();
        disk.crash_process();
        log.emplace(broker::WalTuning{}, identity, PartitionId{}, disk.disk, ops, probes);
        auto const booted = log->boot();
        REQUIRE(booted.has_value());
        complete_all();
        return booted->base.index;
    };
    restart();
    log->store(HardState{Term{1}, broker::BrokerId{1}});
    Bytes const payload(30'000);  // a start copies a small segment whole
    for (std::uint64_t index = 1; index <= 4; ++index) {
        if (index == 4) {
            restart();  // begins a new segment
        }
        log->append(Time{}, LogIndex{index}, Term{1}, false, payload);
        complete_all();
    }
    REQUIRE(truth.files(1, PartitionId{}).segments.back().header.first_index == LogIndex{4});
    log->truncate(Time{}, LogIndex{2}, Term{1});
    complete_all();

    log->install(wal::Base{LogIndex{3}, Term{1}, true, Bytes(20)});

    while (disk.pending() > 0) {
        log->on_disk_done(Time{}, disk.complete_at(0));
        for (bool const durably : {false, true}) {
            const FoldedLog& folded =
                durably ? truth.durable_log(1, PartitionId{}) : truth.written_log(1, PartitionId{});
            bool const has_base = truth.files(1, PartitionId{}).newest_base(durably) != nullptr;
            CHECK(folded.holds(LogIndex{3}, committed.back().chain) == has_base);
        }
    }
    CHECK(restart() == LogIndex{3});
}

}  // namespace brokersim
