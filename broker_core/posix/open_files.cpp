// Handles, and when their descriptors are closed.
#include "broker_core/posix/open_files.h"

#include "broker_core/base/check.h"

#include <unistd.h>
#include <utility>

namespace broker::posix {

OpenFiles::~OpenFiles() {
    for (const File& file : files_) {
        if (file.descriptor >= 0) {
            ::close(file.descriptor);
        }
    }
}

FileHandle OpenFiles::add(File file) {
    if (free_.empty()) {
        files_.push_back(std::move(file));
        return FileHandle{static_cast<std::uint32_t>(files_.size())};
    }
    std::uint32_t const place = free_.back();
    free_.pop_back();
    files_[place] = std::move(file);
    return FileHandle{place + 1};
}

OpenFiles::File& OpenFiles::at(FileHandle handle) {
    CHECK(handle.value() >= 1);
    CHECK(handle.value() <= files_.size());
    return files_[handle.value() - 1];
}

const OpenFiles::File& OpenFiles::at(FileHandle handle) const {
    CHECK(handle.value() >= 1);
    CHECK(handle.value() <= files_.size());
    return files_[handle.value() - 1];
}

void OpenFiles::begin_operation(FileHandle handle) {
    File& file = at(handle);
    CHECK(!file.closing);
    ++file.pending;
}

void OpenFiles::end_operation(FileHandle handle) {
    --at(handle).pending;
    close_if_done(handle);
}

void OpenFiles::close(FileHandle handle) {
    File& file = at(handle);
    CHECK(!file.closing);
    file.closing = true;
    close_if_done(handle);
}

void OpenFiles::close_if_done(FileHandle handle) {
    File& file = at(handle);
    if (!file.closing || file.pending > 0) {
        return;
    }
    if (file.descriptor >= 0) {
        if (!file.private_name.empty()) {
            ::unlinkat(directory_, file.private_name.c_str(), 0);  // a process that died leaves it
        }
        ::close(file.descriptor);
    }
    file = File{};
    free_.push_back(handle.value() - 1);
}

}  // namespace broker::posix
