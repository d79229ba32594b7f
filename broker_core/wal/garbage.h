// Garbage: the one list of files that the log no longer needs. A file stays on the disk for as long
// as a crash could make it necessary again; its kind says how long that is.
//
//   kind          | the file                               | is collected
//   --------------+----------------------------------------+---------------------------------------
//   dead          | is covered by a durable base, or spare | at once
//   misleading    | is a mark or a damaged base that the   | before the log opens. If the removal
//                 | next start must not find               | fails, so does the log
//   stale         | was left by an earlier incarnation     | when the log opens
//   unfinished    | is a stale segment with a temporary    | the same, or once the start lacks
//                 | name                                   | space
//   outside_chain | is a stale segment that the recovered  | the same, but only after a sync of the
//                 | log does not need                      | directory: its successors are durable
//   set_aside     | was cut from a damaged log, and may be | when a leader sends entries or a base:
//                 | the only copy of its entries           | it has every committed entry
//   orphan        | was begun for a log that an installed  | when that base is durable: until then
//                 | base replaced                          | a crash brings the old log back
//   unremoved     | survived a removal that failed         | when the log lacks space
//
// The list is not durable: the next start finds the remaining files again.
#pragma once

#include "broker_core/wal/log_env.h"
#include "broker_core/wal/recovery.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

namespace broker::wal {

class Garbage {
public:
    enum class Kind : std::uint8_t {
        dead,
        misleading,
        stale,
        unfinished,
        outside_chain,
        set_aside,
        orphan,
        unremoved,
    };
    /// The operation that a completion belongs to.
    enum class Done : std::uint8_t { none, removal, misleading_removal, truncation };

    explicit Garbage(const LogEnv& env) : env_{env} {}

    /// Lists a file, which stays until its kind is collected.
    void add(Kind kind, std::string name);
    /// Submits the removal of all waiting files of these kinds, oldest first.
    void collect(std::initializer_list<Kind> kinds);
    /// Submits the removal of a dead file.
    void remove(std::string name);
    /// These two release the unused end of a segment. If that fails, the next start repeats it.
    void truncate(const UnusedEnd& closed);
    void truncate(FileHandle open, std::uint64_t size_bytes);

    Done on_disk_done(const DiskDone& done);

    /// Whether a file of this kind waits to be collected.
    [[nodiscard]] bool keeps(Kind kind) const {
        return std::ranges::any_of(
            files_, [kind](const File& file) { return file.kind == kind && !file.in_flight(); });
    }
    /// Whether any removal is in flight.
    [[nodiscard]] bool is_removing() const { return std::ranges::any_of(files_, &File::in_flight); }
    [[nodiscard]] bool is_removing(Kind kind) const;
    [[nodiscard]] bool failed() const { return failed_; }

private:
    struct File {
        Kind kind;
        std::string name;
        OpId removal = {};

        [[nodiscard]] bool in_flight() const { return removal != OpId{}; }
    };

    void submit(File& file);

    const LogEnv& env_;
    std::vector<File> files_;
    std::vector<OpId> truncations_;  // in flight
    bool failed_ = false;
};

}  // namespace broker::wal
