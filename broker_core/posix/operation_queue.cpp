// Performs disk operations with blocking system calls.
#include "broker_core/posix/operation_queue.h"

#include "broker_core/base/check.h"
#include "broker_core/posix/system_calls.h"

#include <array>

namespace broker::posix {

void OperationQueue::submit(Operation op) {
    if (op.file != FileHandle{}) {
        files_.begin_operation(op.file);
    }
    pending_bytes_ += op.data.size();
    pending_.push_back(std::move(op));
}

DiskDone OperationQueue::complete(std::size_t place) {
    CHECK(place < pending_.size());
    auto const at = pending_.begin() + static_cast<std::ptrdiff_t>(place);
    Operation op = std::move(*at);
    pending_.erase(at);
    pending_bytes_ -= op.data.size();
    if (op.kind == Operation::Kind::read) {
        Result<Bytes> content = directory_.read(op.from, op.offset, op.length);
        if (content) {
            return DiskDone{op.id, DiskOutcome::ok, 0, std::move(*content)};
        }
        bool const gone = content.error().code == ErrorCode::not_found;
        return DiskDone{op.id, gone ? DiskOutcome::not_found : DiskOutcome::io_error};
    }
    int error = perform_with_reserve(op);
    if (error == 0 && op.then_syncs) {
        op.kind = Operation::Kind::sync;
        error = perform_with_reserve(op);
    }
    DiskDone const done{op.id, outcome_of(error)};
    if (done.outcome == DiskOutcome::io_error) {
        report(op, error);
    }
    if (op.file != FileHandle{}) {
        files_.end_operation(op.file);
    }
    return done;
}

std::uint64_t OperationQueue::essential_allocations() const {
    std::uint64_t bytes = 0;
    for (const Operation& op : pending_) {
        if (op.kind == Operation::Kind::allocate && files_.at(op.file).essential) {
            bytes += op.offset;
        }
    }
    return bytes;
}

server::SpaceDemand OperationQueue::demand_of(const Operation& op) const {
    using Demand = server::SpaceDemand::Kind;
    bool const is_essential = op.file != FileHandle{} && files_.at(op.file).essential;
    switch (op.kind) {
        case Operation::Kind::create:
        case Operation::Kind::rename:
            return {Demand::name};
        case Operation::Kind::write:
            return {Demand::write, is_essential, op.data.size()};
        case Operation::Kind::allocate:
            return {Demand::allocate, is_essential, op.offset};
        case Operation::Kind::sync:
            return {Demand::sync, is_essential};
        case Operation::Kind::truncate:
        case Operation::Kind::remove:
        case Operation::Kind::sync_dir:
        case Operation::Kind::read:
            break;
    }
    return {Demand::none, is_essential};
}

int OperationQueue::perform_with_reserve(const Operation& op) {
    server::SpaceDemand const demand = demand_of(op);
    if (!reserve_.admit(demand)) {
        return ENOSPC;
    }
    int error = perform(op);
    for (unsigned attempt = 0; lacks_space(error) && reserve_.release_for(demand, attempt);
         ++attempt) {
        error = perform(op);
    }
    return error;
}

int OperationQueue::perform(const Operation& op) {
    if (op.file != FileHandle{}) {
        return perform_on_file(op);
    }
    if (op.kind == Operation::Kind::rename) {
        return directory_.rename(op.from, op.to);
    }
    if (op.kind == Operation::Kind::remove) {
        return directory_.remove(op.from);
    }
    CHECK(op.kind == Operation::Kind::sync_dir);
    return error_of(::fsync(directory_.descriptor()));
}

int OperationQueue::perform_on_file(const Operation& op) {
    OpenFiles::File& file = files_.at(op.file);
    if (file.error != 0) {
        return file.error;
    }
    if (op.kind == Operation::Kind::create) {
        int const error = directory_.rename(file.private_name, op.from);
        if (error == 0) {
            file.private_name.clear();
        }
        return error;
    }
    if (op.kind == Operation::Kind::write) {
        return write_all(file.descriptor, op.offset, op.data);
    }
    if (op.kind == Operation::Kind::truncate) {
        return error_of(uninterrupted(
            [&] { return ::ftruncate(file.descriptor, static_cast<off_t>(op.offset)); }));
    }
    if (op.kind == Operation::Kind::allocate) {
        return allocate_all(file.descriptor, static_cast<off_t>(op.offset));
    }
    // It covers the size too. fsync would commit the journal for the time of each overwrite.
    return error_of(::fdatasync(file.descriptor));
}

void OperationQueue::report(const Operation& op, int error) {
    constexpr std::array verbs = {"create", "write",  "truncate", "allocate", "sync",
                                  "rename", "remove", "sync",     "read"};
    static_assert(verbs.size() == static_cast<std::size_t>(Operation::Kind::read) + 1);
    const std::string& path = directory_.path();
    std::string const unnamed = op.kind == Operation::Kind::sync_dir ? path : "a file in " + path;
    directory_.failures().add(verbs[static_cast<std::size_t>(op.kind)],
                              op.from.empty() ? unnamed : op.from, error);
}

}  // namespace broker::posix
