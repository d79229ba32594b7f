// Submits removals and truncations, and keeps a file on the list if its removal fails.
#include "broker_core/wal/garbage.h"

#include "broker_core/base/check.h"

#include <utility>

namespace broker::wal {

void Garbage::add(Kind kind, std::string name) {
    files_.push_back(File{kind, std::move(name)});
}

void Garbage::collect(std::initializer_list<Kind> kinds) {
    for (File& file : files_) {
        if (!file.in_flight() && std::ranges::find(kinds, file.kind) != kinds.end()) {
            submit(file);
        }
    }
}

void Garbage::remove(std::string name) {
    add(Kind::dead, std::move(name));
    submit(files_.back());
}

void Garbage::submit(File& file) {
    CHECK(!file.in_flight());
    file.removal = env_.ops.draw();
    env_.disk.remove(file.removal, file.name);
}

void Garbage::truncate(const UnusedEnd& closed) {
    truncations_.push_back(env_.ops.draw());
    env_.disk.truncate_closed(truncations_.back(), closed.name, closed.needed);
}

void Garbage::truncate(FileHandle open, std::uint64_t size_bytes) {
    truncations_.push_back(env_.ops.draw());
    env_.disk.truncate(truncations_.back(), open, size_bytes);
}

Garbage::Done Garbage::on_disk_done(const DiskDone& done) {
    auto const found = std::ranges::find(files_, done.op, &File::removal);
    if (found == files_.end()) {
        return std::erase(truncations_, done.op) > 0 ? Done::truncation : Done::none;
    }
    File file = std::move(*found);
    files_.erase(found);
    bool const removed = done.outcome == DiskOutcome::ok;
    if (file.kind == Kind::misleading) {
        failed_ = failed_ || !removed;
        return Done::misleading_removal;
    }
    // By the time of a retry, a temporary name may belong to a new file.
    if (!removed && !file.name.ends_with(temporary_suffix)) {
        add(Kind::unremoved, std::move(file.name));
    }
    return Done::removal;
}

bool Garbage::is_removing(Kind kind) const {
    return std::ranges::any_of(
        files_, [kind](const File& file) { return file.kind == kind && file.in_flight(); });
}

}  // namespace broker::wal
