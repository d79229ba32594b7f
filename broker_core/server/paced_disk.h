// PacedDisk: a Disk that holds removals back, so that writes and syncs do not queue behind them.
//
// Retention may remove thousands of segments at once, and each removal can block a real disk for
// milliseconds. So removals are submitted in rounds, and the time that one round took decides the
// size of the next. A removal that is still held when the process ends is lost, like any operation
// in flight.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/env/disk.h"

#include <deque>
#include <set>
#include <string>
#include <utility>

namespace broker::server {

class PacedDisk final : public Disk {
public:
    /// The disk must outlive this object.
    explicit PacedDisk(Disk& disk);

    /// Call for each event, before the node gets it. done: nullptr unless it is a completion.
    void on_event(Time now, const DiskDone* done) {
        Time const before = std::exchange(now_, now);
        if (done != nullptr && !in_flight_.empty()) {
            on_done(done->op, now - before);
        }
    }

    /// For a node that has closed, since nothing else waits for the disk any more.
    void submit_all() { begin_round(std::ssize(in_flight_) + std::ssize(held_)); }

    void remove(OpId op, std::string_view name) override;
    /// These two never overtake the removal of a name that they use.
    FileHandle create(OpId op, std::string_view name) override;
    void rename(OpId op, std::string_view from, std::string_view to) override;

    // Passed on unchanged.
    std::vector<std::string> list() override { return disk_.list(); }
    std::vector<std::string> list_with_prefix(std::string_view prefix) override {
        return disk_.list_with_prefix(prefix);
    }
    Result<Bytes> read(std::string_view name, std::uint64_t offset) override {
        return disk_.read(name, offset);
    }
    void read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) override {
        disk_.read(op, name, offset, length);
    }
    [[nodiscard]] UnwrittenEnd unwritten_end(std::string_view name) override {
        return disk_.unwritten_end(name);
    }
    void drop_cached(std::string_view name) override { disk_.drop_cached(name); }
    [[nodiscard]] std::uint64_t machine_start() const override { return disk_.machine_start(); }
    FileHandle reopen(std::string_view name) override { return disk_.reopen(name); }
    void close(FileHandle file) override { disk_.close(file); }
    void keep_reserve(const ReserveSize& size) override { disk_.keep_reserve(size); }
    void mark_essential(FileHandle file) override { disk_.mark_essential(file); }
    [[nodiscard]] std::uint64_t spare_reserve_bytes() const override {
        return disk_.spare_reserve_bytes();
    }
    void write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) override {
        disk_.write(op, file, offset, data);
    }
    [[nodiscard]] bool try_write_and_sync(OpId op, FileHandle file, std::uint64_t offset,
                                          ByteSpan data) override {
        return disk_.try_write_and_sync(op, file, offset, data);
    }
    void truncate(OpId op, FileHandle file, std::uint64_t size) override {
        disk_.truncate(op, file, size);
    }
    void allocate(OpId op, FileHandle file, std::uint64_t size) override {
        disk_.allocate(op, file, size);
    }
    void sync(OpId op, FileHandle file) override { disk_.sync(op, file); }
    void sync_dir(OpId op) override { disk_.sync_dir(op); }

private:
    struct Removal {
        OpId op;
        std::string name;
    };

    /// took: the time since the event before.
    void on_done(OpId op, Duration took);
    void begin_round(std::int64_t size);
    /// Submits the held removals up to the last one of this name.
    void submit_through(std::string_view name);
    void submit_oldest();

    Disk& disk_;
    Time now_;
    std::deque<Removal> held_;  // oldest first. Invariant: empty unless a removal is in flight.
    std::multiset<std::string, std::less<>> held_names_;
    std::multiset<OpId> in_flight_;  // the removals of the present round
    std::int64_t round_size_ = 0;
    Time round_begin_;
    Duration removing_;  // the part of the round that its removals took
};

}  // namespace broker::server
