// The phases of a file that becomes visible only when it is complete.
#include "broker_core/wal/fresh_file.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::wal {

void FreshFile::begin() {
    CHECK(phase_ == Phase::idle);
    phase_ = Phase::writing;
    add(Part{});
}

void FreshFile::mark_essential() {
    essential_ = true;
    disk_->mark_essential(file_.handle());
}

void FreshFile::write(std::uint64_t offset, ByteSpan data) {
    Part part;
    part.kind = Kind::write;
    part.offset = offset;
    part.data.assign(data.begin(), data.end());
    add(std::move(part));
}

void FreshFile::allocate(std::uint64_t size) {
    Part part;
    part.kind = Kind::allocate;
    part.offset = size;
    add(std::move(part));
}

void FreshFile::forget_written() {
    std::erase_if(parts_, [](const Part& part) { return part.kind == Kind::write && part.done; });
}

void FreshFile::seal() {
    CHECK(phase_ == Phase::writing);
    sealed_ = true;
    maybe_sync();
}

void FreshFile::add(Part part) {
    CHECK(phase_ == Phase::writing);
    CHECK(!sealed_);
    parts_.push_back(std::move(part));
    submit(parts_.back());
}

void FreshFile::submit(Part& part) {
    part.op = ops_->draw();
    switch (part.kind) {
        case Kind::create:
            file_ = OpenFile{*disk_, disk_->create(part.op, temporary_name())};
            if (essential_) {
                mark_essential();
            }
            break;
        case Kind::write:
            disk_->write(part.op, file_.handle(), part.offset + part.written,
                         ByteSpan{part.data}.subspan(part.written));
            break;
        case Kind::allocate:
            disk_->allocate(part.op, file_.handle(), part.offset);
            break;
    }
}

void FreshFile::maybe_sync() {
    if (phase_ != Phase::writing ||
        !std::all_of(parts_.begin(), parts_.end(), [](const Part& part) { return part.done; })) {
        return;
    }
    if (!sealed_) {
        wants_space_ = false;
        return;
    }
    phase_ = Phase::syncing;
    op_ = ops_->draw();
    disk_->sync(op_, file_.handle());
}

void FreshFile::rename() {
    CHECK(phase_ == Phase::prepared);
    phase_ = Phase::renaming;
    op_ = ops_->draw();
    disk_->rename(op_, temporary_name(), name_);
}

bool FreshFile::is_renaming() const {
    return phase_ == Phase::renaming && op_ != OpId{};
}

void FreshFile::start_over() {
    for (Part& part : parts_) {
        part.done = false;
        part.written = 0;
    }
}

bool FreshFile::is_busy() const {
    return op_ != OpId{} || std::any_of(parts_.begin(), parts_.end(),
                                        [](const Part& part) { return part.op != OpId{}; });
}

void FreshFile::retry_rejected() {
    if (!wants_space_ || is_busy() || failed_) {
        return;
    }
    if (phase_ == Phase::renaming) {
        phase_ = Phase::prepared;
        rename();
        return;
    }
    if (!parts_.front().done) {
        start_over();  // the create was rejected, so the handle is invalid
    }
    for (Part& part : parts_) {
        if (!part.done) {
            submit(part);
        }
    }
}

std::optional<std::uint64_t> FreshFile::shrink_allocation(std::uint64_t least) {
    auto const space = std::find_if(parts_.begin(), parts_.end(), [](const Part& part) {
        return part.kind == Kind::allocate && !part.done && part.op == OpId{};
    });
    if (space == parts_.end()) {
        return std::nullopt;
    }
    space->offset = std::max(least, space->offset / 2);
    return space->offset;
}

void FreshFile::limit_allocation(std::uint64_t size) {
    CHECK(!is_busy());
    for (Part& part : parts_) {
        if (part.kind == Kind::allocate && !part.done) {
            part.offset = std::min(part.offset, size);
        }
    }
}

bool FreshFile::on_disk_done(const DiskDone& done) {
    if (op_ != OpId{} && done.op == op_) {
        op_ = OpId{};
        if (phase_ == Phase::syncing) {
            on_sync_done(done.outcome);
        } else {
            on_rename_done(done.outcome);
        }
        return true;
    }
    auto const part = std::find_if(parts_.begin(), parts_.end(), [&](const Part& candidate) {
        return candidate.op != OpId{} && candidate.op == done.op;
    });
    if (part == parts_.end()) {
        return false;
    }
    on_part_done(*part, done);
    return true;
}

void FreshFile::on_part_done(Part& part, const DiskDone& done) {
    part.op = OpId{};
    if (done.outcome == DiskOutcome::no_space) {
        wants_space_ = true;
    } else if (done.outcome != DiskOutcome::ok) {
        failed_ = true;
    } else if (done.missing > 0) {
        CHECK(done.missing < part.data.size() - part.written);
        part.written = part.data.size() - done.missing;
        submit(part);
    } else {
        part.done = true;
        maybe_sync();
    }
}

void FreshFile::on_sync_done(DiskOutcome outcome) {
    if (outcome == DiskOutcome::ok) {
        phase_ = Phase::prepared;
        wants_space_ = false;
        parts_.clear();
    } else if (outcome == DiskOutcome::no_space) {
        // The state of bytes whose sync was rejected is unknown, whatever a later sync reports.
        phase_ = Phase::writing;
        wants_space_ = true;
        start_over();
    } else {
        failed_ = true;
    }
}

void FreshFile::on_rename_done(DiskOutcome outcome) {
    if (outcome == DiskOutcome::ok) {
        phase_ = Phase::renamed;
        wants_space_ = false;
    } else if (outcome == DiskOutcome::no_space) {
        wants_space_ = true;  // both names are unchanged (POSIX.1-2017, rename)
    } else {
        failed_ = true;
    }
}

}  // namespace broker::wal
