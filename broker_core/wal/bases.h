// Bases: replaces entries of the log with a base (base_file.h), and discards the files that the
// base makes obsolete.
//
// Compaction: once a base that covers a prefix of the log is durable, the segments entirely within
// that prefix are removed. Installation: a base from a leader replaces the whole log. Once its name
// is durable, the old log is void, and a new chain of segments begins after the base.
#pragma once

#include "broker_core/wal/base_file.h"
#include "broker_core/wal/indexer.h"
#include "broker_core/wal/progress.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace broker::wal {

class Bases {
public:
    Bases(const LogEnv& env, const HardStateFile& hard_state, Progress& progress,
          Segments& segments, Indexer& indexer, Garbage& garbage)
        : env_{env},
          hard_state_{hard_state},
          progress_{progress},
          segments_{segments},
          indexer_{indexer},
          garbage_{garbage},
          files_{env.partition, env.identity, env.disk, env.ops} {}

    /// The bases that recovery found, ascending.
    void restore(std::vector<LogIndex> found) { durable_ = std::move(found); }
    void compact(const Base& base);
    void install(const Base& base);
    /// Writes the installed base once nothing stands in its way. Requires installing().
    void maybe_write_installed();
    /// Removes the segments that the newest durable base covers, and the older bases.
    void remove_covered();

    /// Returns whether the operation belongs to a base.
    bool on_disk_done(const DiskDone& done);
    void retry_rejected() { files_.retry_rejected(); }

    [[nodiscard]] const BaseFiles& files() const { return files_; }
    /// Whether an installed base is not durable yet.
    [[nodiscard]] bool installing() const { return installing_.has_value(); }
    [[nodiscard]] bool covers_whole_log() const {
        return !durable_.empty() && durable_.back() == progress_.last_index();
    }

private:
    struct Installing {
        Base base;
        std::uint64_t hard_state_number = 0;  // durable before the base is written
        bool submitted = false;
    };

    void on_durable(LogIndex base);

    const LogEnv& env_;
    const HardStateFile& hard_state_;
    Progress& progress_;
    Segments& segments_;
    Indexer& indexer_;
    Garbage& garbage_;
    BaseFiles files_;
    std::vector<LogIndex> durable_;  // on the disk, ascending; the last one is valid
    std::optional<Installing> installing_;
};

}  // namespace broker::wal
