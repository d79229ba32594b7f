// Writes the manifest, and waits for space if the disk is full.
#include "broker_core/server/manifest_store.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace broker::server {

void ManifestStore::submit() {
    retry_at_ = Time::never();
    if (write_) {
        write_->file().retry_rejected();
        return;
    }
    is_stale_ = false;
    being_recorded_ = manifest_;
    write_.emplace(manifest_name, disk_, ops_);
    write_->begin(as_bytes(encode_manifest(manifest_)));
    write_->file().mark_essential();
}

std::vector<PartitionId> ManifestStore::on_disk_done(Time now, const DiskDone& done) {
    constexpr Duration space_interval = 100_ms;
    CHECK(write_ && write_->on_disk_done(done));
    if (write_->durable()) {
        write_.reset();
        has_reported_full_ = false;
        std::vector<PartitionId> added;
        std::ranges::set_difference(being_recorded_.held, recorded_.held,
                                    std::back_inserter(added));
        recorded_ = std::exchange(being_recorded_, {});
        return added;
    }
    if (write_->file().lacks_space() && !write_->file().is_busy()) {
        retry_at_ = now + space_interval;
        if (!std::exchange(has_reported_full_, true)) {
            log_.say("has no space for the file {}: new partitions and moves wait until it has",
                     manifest_name);
        }
    }
    return {};
}

}  // namespace broker::server
