// IoTrace: the disk operations of one log, and when each one completed. File names are interned.
#pragma once

#include "broker_core/env/disk.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

using broker::Bytes;
using broker::ByteSpan;
using broker::OpId;

using NameId = std::uint32_t;
/// Identifies a file, whatever its names; never reused within a trace.
using FileId = std::uint32_t;

/// The names that the files of one enumeration may have, numbered in order of appearance.
class NameTable {
public:
    NameId id_of(std::string_view name);
    [[nodiscard]] const std::string& text(NameId name) const { return rows_[name].text; }
    /// Whether a recovery reads the content of a file with this name. It never reads temporary
    /// files.
    [[nodiscard]] bool is_read(NameId name) const { return rows_[name].is_read; }
    [[nodiscard]] std::uint64_t hash(NameId name) const { return rows_[name].hash; }

private:
    struct Row {
        std::string text;
        std::uint64_t hash = 0;
        bool is_read = true;
    };
    std::vector<Row> rows_;
};

enum class IoKind : std::uint8_t { create, write, truncate, sync, rename, remove, sync_dir };
std::string_view name_of(IoKind kind);

struct IoOp {
    IoKind kind = IoKind::write;
    OpId id;
    FileId file = 0;           // create, write, truncate, sync
    std::uint64_t offset = 0;  // where a write begins; for a truncate, the new size
    std::size_t data_at = 0;   // write: position of the data in the trace's buffer
    std::size_t data_bytes = 0;
    NameId from = 0;  // the name that is created, removed or renamed
    NameId to = 0;    // rename
};

/// An operation was submitted or completed. The instant after each event is a crash point.
struct IoEvent {
    bool completion = false;
    std::uint32_t op = 0;  // index into ops()
};

class IoTrace {
public:
    /// Clears the trace but keeps its buffers.
    void clear();
    /// Records a submission; `op` is passed without its data.
    std::uint32_t submit(IoOp op, ByteSpan data = {});
    void complete(std::uint32_t op) { events_.push_back(IoEvent{true, op}); }

    [[nodiscard]] const std::vector<IoEvent>& events() const { return events_; }
    [[nodiscard]] const std::vector<IoOp>& ops() const { return ops_; }
    /// Valid until the next submission.
    [[nodiscard]] ByteSpan data(const IoOp& op) const {
        return ByteSpan{data_}.subspan(op.data_at, op.data_bytes);
    }

private:
    std::vector<IoOp> ops_;
    std::vector<IoEvent> events_;
    Bytes data_;
};

/// For example "write p0-01.log at 512, 344 bytes". A file is shown by the name with which it was
/// created.
std::string text_of(const IoTrace& trace, const IoOp& op, const NameTable& names);

}  // namespace brokersim::enumeration
