// Property: what DiskTruth says a disk holds is what a recovery finds there.
//
// A log runs on the simulated disk with drawn appends, truncations, bases, completions and crashes
// while DiskTruth watches. After a process crash its written log, and after a power loss its
// durable one as well, must be the log that the next boot finds, entry by entry. Disks of several
// profiles, with groups padded or not, and with short writes and reads.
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

bool same(FoldedLog const& left, FoldedLog const& right) {
    if (left.last_index() != right.last_index()) {
        return false;
    }
    const Link* const last = left.at(left.last_index());
    return last == nullptr || right.holds(right.last_index(), last->chain);
}

class WatchedRun {
public:
    explicit WatchedRun(std::uint64_t seed)
        : random_{seed, "test.truth"},
          truth_{1, 1,
                 [this](PartitionId, LogIndex last) {
                     return std::vector<Link>(committed_.begin(), committed_.begin() + at(last));
                 }},
          disk_{seed, 1, truth_, spec_drawn(seed)} {
        broker::Random more{seed, "test.truth.disk", 1};
        tuning_.pad_groups = more.below(2) == 0;
        tuning_.recycle = more.below(2) == 0;
        tuning_.frontier_slot = more.below(2) == 0;
        for (FaultKind const kind : {FaultKind::short_write, FaultKind::short_read}) {
            if (more.below(2) == 0) {
                DiskError cut;
                cut.kind = kind;
                cut.strikes = Strikes::all;
                disk_.disk.errors().add(cut);
            }
        }
        tuning_.segment_bytes = 4096;
        tuning_.group_window = broker::Duration{};
        tuning_.max_inflight_syncs = 1 + static_cast<std::uint32_t>(random_.below(2));
    }

    void run() {
        for (int life = 0; life < 6; ++life) {
            log_.emplace(tuning_, identity, PartitionId{}, disk_.disk, ops_, probes_);
            auto const booted = log_->boot();
            INFO("life " << life << ": " << (booted ? "" : booted.error().where));
            REQUIRE(booted.has_value());
            compare(*booted);
            std::uint64_t const steps = 5 + random_.below(80);
            for (std::uint64_t step = 0; step < steps; ++step) {
                act();
            }
            crash();
        }
    }
    [[nodiscard]] std::uint64_t bases_found() const { return bases_found_; }

private:
    static DiskSpec spec_drawn(std::uint64_t seed) {
        constexpr std::array profiles = {DiskProfile::strict, DiskProfile::ext4_ordered,
                                         DiskProfile::odirect_dsync, DiskProfile::nopsow};
        broker::Random random{seed, "test.truth.disk"};
        return DiskSpec{traits_of(profiles[random.below(profiles.size())]), 0};
    }
    static std::ptrdiff_t at(LogIndex index) { return static_cast<std::ptrdiff_t>(index.value()); }

    void act() {
        std::uint64_t const choice = random_.below(12);
        if (!log_->open() || choice < 6) {
            if (disk_.pending() > 0) {
                log_->on_disk_done(Time{}, disk_.complete_at(random_.below(disk_.pending())));
            }
            return;
        }
        if (!term_stored_) {
            log_->store(HardState{term_, broker::BrokerId{1}});
            term_stored_ = true;
        }
        std::uint64_t const last = log_->last_index().value();
        if (choice == 6 && last > base_.value()) {
            std::uint64_t const first =
                last - random_.below(std::min<std::uint64_t>(last - base_.value(), 4));
            log_->truncate(Time{}, LogIndex{first}, first == 1 ? Term{} : terms_[first - 2]);
            terms_.resize(first - 1);
        } else if (choice == 7) {
            compact();
        } else if (choice == 8 && random_.below(3) == 0) {
            install();
        } else {
            std::uint64_t const size = random_.below(1500);
            ++number_;
            Bytes const payload(size, static_cast<std::byte>(number_));
            log_->append(Time{}, LogIndex{last + 1}, term_, random_.below(5) == 0, payload);
            terms_.push_back(term_);
        }
        log_->finish_step(Time{});
        if (random_.below(8) == 0) {
            log_->flush();
        }
    }
    void compact() {
        LogIndex const flushed = log_->flushed();
        if (log_->compacting() || flushed <= base_) {
            return;
        }
        base_ = base_ + 1 + random_.below(flushed.value() - base_.value());
        committed_.clear();
        for (LogIndex i{1}; i <= base_; i = i.next()) {
            committed_.push_back(*truth_.durable_log(1, PartitionId{}).at(i));
        }
        log_->compact(wal::Base{base_, committed_.back().term, false, Bytes(20)});
    }
    /// A log from elsewhere: the same up to the base, of a newer term behind it.
    void install() {
        term_ = term_.next();
        log_->store(HardState{term_, broker::BrokerId{1}});
        committed_.resize(base_.value());
        base_ = base_ + 1 + random_.below(8);
        while (committed_.size() < base_.value()) {
            committed_.push_back(Link{term_, ++number_});
        }
        log_->install(wal::Base{base_, term_, true, Bytes(20)});
        terms_.assign(base_.value(), term_);
    }
    void crash() {
        log_.reset();
        std::uint64_t const kind = random_.below(4);
        power_ = kind >= 2;
        if (kind < 2 || kind == 3) {
            disk_.crash_process();
        }
        if (kind == 2) {
            disk_.crash_power(SurvivalShape::drop_all);
        } else if (kind == 3) {
            disk_.crash_power();
        }
    }
    /// Compares the log found at boot with DiskTruth.
    void compare(const wal::Booted& booted) {
        REQUIRE(booted.base.index.value() <= committed_.size());
        FoldedLog found;
        found.begin_with(
            std::vector<Link>(committed_.begin(), committed_.begin() + at(booted.base.index)));
        terms_.assign(booted.base.index.value(), booted.base.term);
        for (wal::RecoveredEntry const& entry : booted.entries) {
            found.append(entry.term, entry.control, payload_hash_of(entry.payload));
            terms_.push_back(entry.term);
        }
        base_ = booted.base.index;
        term_stored_ = false;  // no term twice, even if it was lost
        bases_found_ += base_ != LogIndex{} ? 1U : 0U;
        FoldedLog const& written = truth_.written_log(1, PartitionId{});
        INFO("found " << found.last_index().value() << ", written " << written.last_index().value()
                      << ", base " << base_.value());
        REQUIRE(same(found, written));
        if (power_) {
            REQUIRE(same(found, truth_.durable_log(1, PartitionId{})));
        }
    }

    broker::Random random_;
    std::vector<Link> committed_;  // at least the entries that the newest base replaces
    DiskTruth truth_;
    ManualDisk disk_;
    broker::WalTuning tuning_;
    broker::OpIds ops_;
    broker::Probes probes_;
    std::optional<wal::Wal> log_;
    LogIndex base_;            // the newest
    std::vector<Term> terms_;  // of the log's entries, from the first; those before a base are moot
    Term term_{1};
    bool term_stored_ = false;
    std::uint64_t number_ = 0;
    bool power_ = false;  // the last crash took what was not durable
    std::uint64_t bases_found_ = 0;
};

}  // namespace

TEST_CASE("disk truth: it matches what recovery finds, after every kind of crash", "[sim]") {
    std::uint64_t bases = 0;
    for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
        INFO("seed " << seed);
        WatchedRun run{seed};
        run.run();
        bases += run.bases_found();
    }
    CHECK(bases > 500);
}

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

    REQUIRE(file.frames.size() == 2);
    CHECK(file.frames[1].index == LogIndex{2});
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
    CHECK(file.frames.empty());
    write(first + 90, bytes.size());

    CHECK(file.frames.size() == 1);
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
        REQUIRE(file.frames.size() == frames);
    }
}

TEST_CASE("disk truth: every bit and the length of a payload change its hash", "[sim]") {
    std::set<std::uint64_t> hashes;
    std::size_t payloads = 0;
    for (std::size_t size = 0; size <= 100; ++size) {
        broker::Bytes payload(size);
        hashes.insert(payload_hash_of(payload));
        for (std::size_t bit = 0; bit < size * 8; ++bit) {
            payload[bit / 8] = std::byte{1} << bit % 8;
            hashes.insert(payload_hash_of(payload));
            payload[bit / 8] = std::byte{};
        }
        payloads += 1 + size * 8;
    }
    CHECK(hashes.size() == payloads);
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
        truth.files(1, PartitionId{}).segments.back().frames.back().end;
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
    DiskTruth truth{1, 1, [&](PartitionId, LogIndex last) {
                        return std::vector<Link>(
                            committed.begin(),
                            committed.begin() + static_cast<std::ptrdiff_t>(last.value()));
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
        log->append(Time{}, LogIndex{index}, Term{1}, false, payload);
        complete_all();
    }
    restart();  // copies the last group into a new segment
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

namespace {

/// A segment file with one entry.
Bytes segment_with(SegmentId id, LogIndex index) {
    wal::SegmentHeader header;
    header.segment = id;
    header.first_index = index;
    Bytes content = wal::encode_segment_header(header);
    std::uint64_t const at = content.size();
    wal::FrameHeader frame;
    frame.flags = wal::frame_entry;
    frame.index = index;
    frame.previous = wal::segment_header_crc(content);
    wal::encode_frame(content, frame, Bytes(10), id, at);
    return content;
}

}  // namespace

TEST_CASE("disk truth: a segment that is reopened to be synced stays what it is", "[sim]") {
    DiskTruth truth{1, 1};
    std::string const name = wal::segment_name(PartitionId{}, SegmentId{1});
    Bytes const content = segment_with(SegmentId{1}, LogIndex{1});
    constexpr std::uint32_t inode = 3;
    truth.file_created(1, inode, name);
    truth.written(1, inode, 0, content);
    for (bool const durably : {false, true}) {
        truth.linked(1, inode, name, durably);
    }
    REQUIRE(truth.written_log(1, PartitionId{}).last_index() == LogIndex{1});
    REQUIRE(truth.durable_log(1, PartitionId{}).last_index() == LogIndex{0});

    truth.file_reopened(1, inode, name);
    truth.durable(1, inode, 0, content);

    CHECK(truth.written_log(1, PartitionId{}).last_index() == LogIndex{1});
    CHECK(truth.durable_log(1, PartitionId{}).last_index() == LogIndex{1});
}

TEST_CASE("disk truth: a recycled segment takes its new header after a failed write", "[sim]") {
    DiskTruth truth{1, 1};
    std::string const old_name = wal::segment_name(PartitionId{}, SegmentId{1});
    Bytes const old_content = segment_with(SegmentId{1}, LogIndex{7});
    constexpr std::uint32_t inode = 3;
    truth.file_created(1, inode, old_name);
    truth.written(1, inode, 0, old_content);
    truth.file_reopened(1, inode, old_name);

    truth.written(1, inode, 0, old_content);  // what the file holds after the failed write
    truth.written(1, inode, 0, segment_with(SegmentId{2}, LogIndex{1}));
    truth.linked(1, inode, wal::segment_name(PartitionId{}, SegmentId{2}), false);

    CHECK(truth.written_log(1, PartitionId{}).last_index() == LogIndex{1});
}

}  // namespace brokersim
