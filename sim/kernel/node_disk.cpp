// Submits an operation, and suspends the fiber of a call that blocks.
#include "sim/kernel/node_disk.h"

#include "broker_core/base/hash.h"
#include "sim/kernel/system_node.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::uint64_t file_bytes_max = 1U << 30U;

constexpr std::unexpected dead{sys::DiskError::io};
constexpr std::unexpected not_found{sys::DiskError::not_found};

}  // namespace

sys::DiskResult<> NodeDisk::result_of(broker::DiskOutcome outcome) {
    switch (outcome) {
        case broker::DiskOutcome::ok:
            return {};
        case broker::DiskOutcome::no_space:
            return std::unexpected{sys::DiskError::no_space};
        case broker::DiskOutcome::not_found:
            return not_found;
        case broker::DiskOutcome::io_error:
            break;
    }
    return dead;
}

std::vector<std::string> NodeDisk::list() {
    return node_.takes_call() ? node_.host.disk->list() : std::vector<std::string>{};
}

sys::DiskResult<std::uint64_t> NodeDisk::size(std::string_view file) {
    if (!node_.takes_call()) {
        return dead;
    }
    std::optional<std::uint32_t> const inode = node_.host.disk->files().inode_named(file);
    if (!inode) {
        return not_found;
    }
    return node_.host.disk->files().contents().at(*inode).size;
}

sys::DiskResult<std::string> NodeDisk::read(std::string_view file, std::uint64_t offset,
                                            std::uint64_t length) {
    std::string content;
    while (true) {
        sys::DiskResult<std::uint64_t> const end = size(file);
        if (!end) {
            return std::unexpected{end.error()};
        }
        std::uint64_t const from = offset + content.size();
        std::uint64_t const left = std::min(length - content.size(), *end - std::min(*end, from));
        if (left == 0) {
            return content;
        }
        OpId const op = operations_.draw();
        node_.host.disk->read(op, file, from, left);
        if (auto const done = wait_for(op); !done) {
            return std::unexpected{done.error()};
        }
        const Bytes& part = node_.life.result->content;
        content.append(reinterpret_cast<const char*>(part.data()), part.size());
    }
}

std::expected<OpId, sys::DiskResult<>> NodeDisk::submit(const Change& change) {
    using Ended = std::unexpected<sys::DiskResult<>>;
    VirtualDisk& disk = *node_.host.disk;
    if (!node_.takes_call() ||
        !node_.allows(
            change.number <= file_bytes_max - std::min(file_bytes_max, change.text.size()),
            change.kind == Kind::write ? "write" : "truncate", "a file beyond 1 GiB")) {
        return Ended{dead};
    }
    bool const needs_file = change.kind != Kind::create && change.kind != Kind::sync_directory;
    if (needs_file && !disk.files().inode_named(change.file)) {
        return Ended{not_found};
    }
    if (change.kind == Kind::write && change.text.empty()) {
        return Ended{sys::DiskResult<>{}};
    }
    OpId const op = operations_.draw();
    std::optional<FileHandle> handle;
    switch (change.kind) {
        case Kind::create:
            handle = disk.create(op, change.file);
            break;
        case Kind::write:
            trace_.fold(broker::hash_bytes(broker::as_bytes(change.text)) ^ change.number);
            disk.write(op, handle.emplace(disk.reopen(change.file)), change.number,
                       broker::as_bytes(change.text));
            break;
        case Kind::truncate:
            disk.truncate(op, handle.emplace(disk.reopen(change.file)), change.number);
            break;
        case Kind::sync:
            disk.sync(op, handle.emplace(disk.reopen(change.file)));
            break;
        case Kind::rename:
            disk.rename(op, change.file, change.text);
            break;
        case Kind::remove:
            disk.remove(op, change.file);
            break;
        case Kind::sync_directory:
            disk.sync_dir(op);
            break;
    }
    if (handle) {
        disk.close(*handle);
    }
    return op;
}

sys::DiskResult<> NodeDisk::wait_for(OpId op) {
    node_.life.awaited = op;
    node_.fiber.wait();
    node_.life.awaited.reset();
    return node_.life.is_alive ? result_of(node_.life.result->outcome) : dead;
}

sys::DiskResult<> NodeDisk::await(const Change& change) {
    auto const op = submit(change);
    return op ? wait_for(*op) : op.error();
}

void NodeDisk::begin(const Change& change, Done done) {
    done = done ? std::move(done) : [](sys::DiskResult<>) {};
    if (auto const op = submit(change)) {
        node_.life.callbacks.emplace(op->value(), std::move(done));
    } else {
        node_.after({}, [done = std::move(done), result = op.error()] { done(result); });
    }
}

}  // namespace brokersim
