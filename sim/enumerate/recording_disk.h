// RecordingDisk: wraps another disk and records its operations.
#pragma once

#include "sim/enumerate/io_trace.h"

#include <utility>
#include <vector>

namespace brokersim::enumeration {

/// The FileIds of the trace are the handles of the wrapped disk, counted from 0.
class RecordingDisk final : public broker::Disk {
public:
    RecordingDisk(broker::Disk& other, IoTrace& trace, NameTable& names)
        : other_{other}, trace_{trace}, names_{names} {}

    std::vector<std::string> list() override { return other_.list(); }
    broker::Result<Bytes> read(std::string_view name, std::uint64_t offset) override {
        return other_.read(name, offset);
    }
    /// Not recorded: it changes nothing, and the recorded workload never calls it.
    void read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) override {
        other_.read(op, name, offset, length);
    }
    void drop_cached(std::string_view name) override { other_.drop_cached(name); }
    broker::FileHandle create(OpId op, std::string_view name) override;
    broker::FileHandle reopen(std::string_view name) override;
    void close(broker::FileHandle file) override { other_.close(file); }
    void write(OpId op, broker::FileHandle file, std::uint64_t offset, ByteSpan data) override;
    void truncate(OpId op, broker::FileHandle file, std::uint64_t size) override;
    /// Recorded as a truncate, but never below the size that a reopened file had.
    void allocate(OpId op, broker::FileHandle file, std::uint64_t size) override;
    void sync(OpId op, broker::FileHandle file) override;
    void rename(OpId op, std::string_view from, std::string_view to) override;
    void remove(OpId op, std::string_view name) override;
    void sync_dir(OpId op) override;

    /// Records that the wrapped disk completed this operation.
    void completed(OpId op);

private:
    void note(const IoOp& op, ByteSpan data = {});
    void note_size(OpId op, broker::FileHandle file, std::uint64_t size);

    broker::Disk& other_;
    IoTrace& trace_;
    NameTable& names_;
    std::vector<std::uint32_t> in_flight_;  // indexes into the trace's operations
    /// The handle of each reopened file, and the file's size when it was reopened.
    std::vector<std::pair<broker::FileHandle, std::uint64_t>> reopened_;
};

}  // namespace brokersim::enumeration
