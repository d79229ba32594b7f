// Submits an operation and waits for it. No other operation is pending meanwhile.
#include "broker_core/server/blocking_disk.h"

#include "broker_core/base/check.h"
#include "broker_core/wal/file_replacement.h"

namespace broker::server {

Result<void> BlockingDisk::replace(const std::string& name, ByteSpan content) {
    CHECK(queue_.pending() == 0);
    wal::FileReplacement replacement{name, disk_, ops_};
    replacement.begin(content);
    replacement.file().mark_essential();
    while (queue_.pending() > 0) {
        CHECK(replacement.on_disk_done(queue_.wait()));
    }
    if (replacement.durable()) {
        return {};
    }
    return fail(replacement.failed() ? ErrorCode::io_error : ErrorCode::no_space,
                "disk: a file in the data directory cannot be written");
}

Result<void> BlockingDisk::remove(const std::string& name) {
    CHECK(queue_.pending() == 0);
    disk_.remove(ops_.draw(), name);
    if (queue_.wait().outcome != DiskOutcome::ok) {
        return fail(ErrorCode::io_error, "disk: a file in the data directory cannot be removed");
    }
    return sync_directory();
}

Result<void> BlockingDisk::sync_directory() {
    CHECK(queue_.pending() == 0);
    disk_.sync_dir(ops_.draw());
    if (queue_.wait().outcome != DiskOutcome::ok) {
        return fail(ErrorCode::io_error, "disk: the data directory cannot be synced");
    }
    return {};
}

}  // namespace broker::server
