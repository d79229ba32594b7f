// Segment: the frames of one segment file, read from its bytes as they are written and synced.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/wal/frame.h"
#include "sim/devices/disk_file.h"
#include "sim/engine/spillable.h"
#include "sim/oracle/disk/unparsed_bytes.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

using broker::ByteSpan;

/// One frame, at its place in the segment. A run keeps one for each entry on each disk.
struct Frame {
    std::uint32_t offset = 0;
    std::uint32_t end = 0;
    broker::LogIndex index;
    broker::Term term;
    broker::WalPosition frontier;
    std::uint64_t payload_hash = 0;
    std::uint32_t header_crc = 0;
    bool truncate : 1 = false;
    bool control : 1 = false;
    bool durable : 1 = false;
};

struct Segment {
    broker::wal::SegmentHeader header;
    std::uint32_t inode = 0;
    bool header_durable = false;
    bool linked = false;  // under its final name, in the page cache
    bool linked_durably = false;
    // The newest segment does not lead back to it: it is no part of the log.
    bool passed_over = false;
    bool passed_over_durably = false;
    bool discarded = false;  // see DiskLog::discard()

    /// Ascending by offset.
    [[nodiscard]] const std::vector<Frame>& frames() const { return frames_.items(); }
    /// Requires that it lies behind all others.
    void add(const Frame& frame) { frames_.edit().push_back(frame); }

    /// These bytes were written, or became durable. They may begin and end inside a frame.
    void read(std::uint64_t offset, ByteSpan data, bool durable);

    /// Whether a recovery can use it: it has its name, and the newest segment leads back to it.
    [[nodiscard]] bool usable(bool durably) const {
        return durably ? linked_durably && header_durable && !passed_over_durably
                       : linked && !passed_over;
    }
    /// The file has this content again: frames that are neither durable nor intact in it are gone.
    void revert(ByteSpan content);
    /// Power is lost: nothing is known of the file until its remains are read.
    void lose_power();
    /// Reads the remains, which begin with the header.
    void survive(const FileBytes& remains);
    void spill(SpillFile& file) const { frames_.spill(file); }

private:
    /// As read(), of bytes that begin with a frame, or with the header at offset 0. Returns the
    /// offset behind the last whole frame.
    std::uint64_t parse(std::uint64_t offset, ByteSpan data, bool durable);
    /// How many bytes from `offset` on, inside the header or a frame, bring nothing new: they were
    /// written or made durable before.
    [[nodiscard]] std::uint64_t known_at(std::uint64_t offset, bool durable) const;

    Spillable<Frame> frames_;
    // Bytes behind the last whole frame of writes that were cut short: their rest comes later.
    UnparsedBytes written_in_part_;
    UnparsedBytes durable_in_part_;
    /// The content that the last power loss left; reset when the frames change. It shares its
    /// memory with the file, so survive() sees at once that a file is unchanged.
    std::optional<FileBytes> remains_;
};

}  // namespace brokersim
