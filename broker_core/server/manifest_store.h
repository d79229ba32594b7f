// ManifestStore: the manifest of a running broker, which it rewrites after each change.
//
// At most one write is in flight, and it takes all changes so far. Thus partitions that finish
// their recovery together share two syncs.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/env/log.h"
#include "broker_core/server/blocking_disk.h"
#include "broker_core/server/manifest.h"
#include "broker_core/wal/file_replacement.h"

#include <optional>
#include <vector>

namespace broker::server {

class ManifestStore {
public:
    /// durable: as it is on the disk. The references must outlive this object.
    ManifestStore(Manifest durable, Disk& disk, Log& log)
        : disk_{disk}, log_{log}, manifest_{std::move(durable)}, recorded_{manifest_} {}

    /// With all changes, durable or not.
    [[nodiscard]] const Manifest& current() const { return manifest_; }

    /// For a change, which the next flush() writes.
    Manifest& edit() {
        is_stale_ = true;
        return manifest_;
    }

    /// As far as it is durable. Its address never changes.
    [[nodiscard]] const Recorded& recorded() const { return recorded_; }

    /// Begins a write if there are changes, or repeats one that found no space.
    void flush(Time now) {
        if ((is_stale_ && !write_) || now >= retry_at_) {
            submit();
        }
    }

    /// Takes an operation of whole_directory. Returns the partitions that it has added to
    /// recorded().
    std::vector<PartitionId> on_disk_done(Time now, const DiskDone& done);

    /// The disk reported an error. The kernel reports a failed sync of the directory only once, and
    /// the logs rely on that sync too, so the broker must stop.
    [[nodiscard]] bool failed() const { return write_ && write_->failed(); }

    [[nodiscard]] Time next_deadline() const { return retry_at_; }

private:
    void submit();

    Disk& disk_;
    Log& log_;
    OpIds ops_{op_ids_start(whole_directory)};
    Manifest manifest_;
    bool is_stale_ = false;  // manifest_ has changed since the last write began
    std::optional<wal::FileReplacement> write_;
    Recorded recorded_;
    Recorded being_recorded_;  // by write_
    Time retry_at_ = Time::never();
    bool has_reported_full_ = false;
};

}  // namespace broker::server
