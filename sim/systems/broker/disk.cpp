// Translates the broker's disk operations.
#include "sim/systems/broker/disk.h"

#include "broker_core/base/check.h"

#include <utility>

namespace plain_broker {
namespace {

using broker::DiskOutcome;
using broker::FileHandle;
using broker::OpId;

template <class Value>
DiskOutcome outcome_of(const sys::DiskResult<Value>& result) {
    return result                                        ? DiskOutcome::ok
           : result.error() == sys::DiskError::no_space  ? DiskOutcome::no_space
           : result.error() == sys::DiskError::not_found ? DiskOutcome::not_found
                                                         : DiskOutcome::io_error;
}

broker::Bytes bytes_of(std::string_view text) {
    return {std::from_range, broker::as_bytes(text)};
}

}  // namespace

broker::Result<broker::Bytes> Disk::read(std::string_view name, std::uint64_t offset) {
    sys::DiskResult<std::string> const content = disk_.read(name, offset);
    if (content) {
        return bytes_of(*content);
    }
    if (content.error() == sys::DiskError::not_found) {
        return broker::fail(broker::ErrorCode::not_found, "disk: no such file");
    }
    // The broker would give up what it cannot read, and have its peers repair it. Facts cannot say
    // so, and no fault of a system damages stored bytes, so a later start will succeed.
    machine_.exit("it cannot read its files");
    return broker::fail(broker::ErrorCode::io_error, "disk: read");
}

void Disk::read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) {
    queue_.push_back({Operation::Kind::read, op, {}, std::string{name}, {}, offset, length});
}

FileHandle Disk::create(OpId op, std::string_view name) {
    queue_.push_back({Operation::Kind::create, op, ++last_handle_, std::string{name}});
    return last_handle_;
}

FileHandle Disk::reopen(std::string_view name) {
    return names_.emplace(++last_handle_, name).first->first;
}

void Disk::write(OpId op, FileHandle file, std::uint64_t offset, broker::ByteSpan data) {
    queue_.push_back({Operation::Kind::write, op, file, {}, std::string{text_of(data)}, offset});
}

void Disk::truncate(OpId op, FileHandle file, std::uint64_t size) {
    queue_.push_back({Operation::Kind::truncate, op, file, {}, {}, size});
}

void Disk::allocate(OpId /*op*/, FileHandle /*file*/, std::uint64_t /*size*/) {
    CHECK(false);
}

void Disk::sync(OpId op, FileHandle file) {
    queue_.push_back({Operation::Kind::sync, op, file});
}

void Disk::rename(OpId op, std::string_view from, std::string_view to) {
    queue_.push_back({Operation::Kind::rename, op, {}, std::string{from}, std::string{to}});
}

void Disk::remove(OpId op, std::string_view name) {
    queue_.push_back({Operation::Kind::remove, op, {}, std::string{name}});
}

void Disk::sync_dir(OpId op) {
    queue_.push_back({Operation::Kind::sync_dir, op});
}

void Disk::rename_handles(std::string_view from, std::string_view to) {
    for (auto& [handle, name] : names_) {
        name = name == from ? std::string{to} : name == to ? "" : name;
    }
    std::erase_if(names_, [](const auto& open) { return open.second.empty(); });
}

sys::DiskResult<> Disk::change(const Operation& operation) {
    using enum Operation::Kind;
    const auto& [kind, id, file, name, text, offset, length] = operation;
    if (kind == sync_dir) {
        return disk_.sync_directory();
    }
    if (kind == create || kind == rename || kind == remove) {
        sys::DiskResult<> const result = kind == create   ? disk_.create(name)
                                         : kind == rename ? disk_.rename(name, text)
                                                          : disk_.remove(name);
        if (result) {
            rename_handles(name, text);
        } else if (kind == create) {
            failed_.emplace(file, result.error());
        }
        if (result && kind == create) {
            names_.emplace(file, name);
        }
        return kind == remove && result == std::unexpected{sys::DiskError::not_found}
                   ? sys::DiskResult<>{}
                   : result;
    }
    auto const open = names_.find(file);
    if (open == names_.end()) {  // the file was removed, so its content does not matter
        auto const failed = failed_.find(file);
        return failed == failed_.end() ? sys::DiskResult<>{} : std::unexpected{failed->second};
    }
    return kind == write      ? disk_.write(open->second, offset, text)
           : kind == truncate ? disk_.truncate(open->second, offset)
                              : disk_.sync(open->second);
}

broker::DiskDone Disk::perform(const Operation& operation) {
    if (operation.kind != Operation::Kind::read) {
        return {operation.id, outcome_of(change(operation))};
    }
    auto const content = disk_.read(operation.name, operation.offset, operation.length);
    return {operation.id, outcome_of(content), 0, bytes_of(content.value_or(""))};
}

broker::DiskDone Disk::wait() {
    Operation const operation = std::move(queue_.front());
    queue_.pop_front();
    return perform(operation);
}

void Disk::flush(const std::function<void(broker::DiskDone)>& done) {
    for (const Operation& operation : std::exchange(queue_, {})) {
        auto const open = names_.find(operation.file);
        auto const on_result = [done, id = operation.id](sys::DiskResult<> result) {
            done({id, outcome_of(result)});
        };
        if (open != names_.end() && operation.kind == Operation::Kind::write) {
            disk_.write(open->second, operation.offset, operation.text, on_result);
        } else if (open != names_.end() && operation.kind == Operation::Kind::sync) {
            disk_.sync(open->second, on_result);
        } else {
            machine_.after({}, [done, result = perform(operation)] { done(result); });
        }
    }
}

}  // namespace plain_broker
