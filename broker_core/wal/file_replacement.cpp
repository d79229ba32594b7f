// Submits each step of a replacement when the step before it has completed.
#include "broker_core/wal/file_replacement.h"

#include "broker_core/base/check.h"

namespace broker::wal {

void FileReplacement::begin(ByteSpan content) {
    CHECK(!begun_);
    begun_ = true;
    file_.begin();
    file_.write(0, content);
    file_.seal();
}

bool FileReplacement::on_disk_done(const DiskDone& done) {
    if (directory_sync_ != OpId{} && done.op == directory_sync_) {
        directory_sync_ = OpId{};
        failed_ = done.outcome != DiskOutcome::ok;
        durable_ = !failed_;
        return true;
    }
    if (!file_.on_disk_done(done)) {
        return false;
    }
    if (file_.failed()) {
        return true;
    }
    if (file_.prepared() && !file_.rename_submitted()) {
        file_.rename();
    } else if (file_.renamed() && directory_sync_ == OpId{}) {
        directory_sync_ = ops_.draw();
        disk_.sync_dir(directory_sync_);
    }
    return true;
}

}  // namespace broker::wal
