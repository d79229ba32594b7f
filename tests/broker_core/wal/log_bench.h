// LogBench: a write-ahead log on a scripted disk, for tests that complete each operation by hand.
#pragma once

#include "broker_core/wal/wal.h"
#include "tests/support/scripted_disk.h"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace broker::test {

inline WalTuning manual_groups() {
    WalTuning tuning;
    tuning.segment_bytes = 4096;
    tuning.group_window = 1'000_s;  // groups close by flush only
    return tuning;
}

class LogBench {
public:
    using Kind = ScriptedDisk::Kind;

    /// machine: see Disk::machine_start().
    explicit LogBench(WalTuning const& tuning = manual_groups(), std::uint64_t machine = 0)
        : tuning_{tuning}, log_{std::in_place, tuning, identity, PartitionId{}, disk, ops, probes} {
        disk.machine = machine;
        boot();
    }

    wal::Wal& log() { return *log_; }

    /// Appends the next entry of `term`, and returns its index.
    LogIndex append(std::uint64_t term = 1, std::size_t size = 40) {
        LogIndex const index = log().progress().last_index().next();
        term_ = std::max(term_, Term{term});
        log().append(now, index, Term{term}, false, Bytes(size, std::byte{0x70}));
        return index;
    }
    /// Appends and closes the group: its write is submitted if the log allows it.
    LogIndex append_group(std::uint64_t term = 1, std::size_t size = 40) {
        LogIndex const index = append(term, size);
        log().flush();
        return index;
    }
    /// A promise, identified by a number.
    void promise(wal::Requirement const& requirement, std::int64_t number) {
        log().promise(requirement, Sealed<wal::Reply>{wal::Reply{.peer = BrokerId{2},
                                                                 .base_offset = Offset{number}}});
    }
    void promise(LogIndex index, std::int64_t number, wal::Level level = wal::Level::stored) {
        promise(wal::Requirement{.index = index, .level = level}, number);
    }
    /// Numbers of the promises that opened since the last call.
    std::vector<std::int64_t> opened() {
        collect();
        std::vector<std::int64_t> numbers;
        numbers.swap(opened_);
        return numbers;
    }
    /// Completes the earliest pending operation of this kind.
    void complete(Kind kind, DiskOutcome outcome = DiskOutcome::ok) {
        REQUIRE(disk.count(kind) > 0);
        REQUIRE(log().on_disk_done(now, disk.complete(kind, outcome)));
    }
    /// Completes the earliest sync of a segment, and the record of its end in the hard state.
    void complete_sync() {
        complete(Kind::sync);
        complete_hard_state();
    }
    void complete_hard_state() {
        while (!log().hard_state().idle()) {
            log().on_disk_done(now, disk.complete_at(disk.position_of("p0.state")));
        }
    }
    void settle() {
        while (!disk.pending().empty()) {
            log().on_disk_done(now, disk.complete_at(0));
        }
    }
    /// The process dies with everything pending. Raft stores a term before its entries; most tests
    /// leave that out, and count operations, so it is made up for here.
    void die() {
        disk.abandon();
        Bytes& file = disk.content("p0.state");
        Result<wal::HardStateSlot> slot = wal::read_hard_state(file, identity, PartitionId{});
        if (slot && slot->state.term < term_) {
            slot->state.term = term_;
            file = wal::encode_hard_state(*slot);
        }
    }
    /// The same, and another process boots on the same disk.
    wal::Booted restart() {
        die();
        log_.emplace(tuning_, identity, PartitionId{}, disk, ops, probes);
        return boot();
    }

    static constexpr wal::DiskIdentity identity{ClusterId{1}, BrokerId{1}, DiskUuid{1}};
    ScriptedDisk disk;
    OpIds ops;
    Probes probes;
    Time now;
    std::uint64_t newest_bytes = UINT64_MAX;  // for the next restart
    std::vector<wal::ProducePart> dropped;

private:
    wal::Booted boot() {
        auto booted = log().boot(newest_bytes);
        REQUIRE(booted.has_value());
        settle();
        REQUIRE(log().open());
        collect();
        opened_.clear();
        disk.take_story();
        return std::move(*booted);
    }
    void collect() {
        wal::Output output;
        log().outbox().take(output);
        for (wal::Reply const& reply : output.opened) {
            opened_.push_back(reply.base_offset.value());
        }
        dropped.insert(dropped.end(), output.dropped.begin(), output.dropped.end());
    }

    WalTuning tuning_;
    Term term_;  // the largest of all entries
    std::optional<wal::Wal> log_;
    std::vector<std::int64_t> opened_;
};

}  // namespace broker::test
