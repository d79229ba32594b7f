// Submits an operation, and suspends the fiber of a call that blocks.
#include "sim/kernel/node_disk.h"

#include "sim/engine/content_hash.h"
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

template <class Submit>
sys::DiskResult<> NodeDisk::operate(std::optional<std::string_view> file, Done done,
                                    Submit submit) {
    if (!node_.takes_call()) {
        return dead;
    }
    if (file && !node_.host.disk->files().inode_named(*file)) {
        return not_found;
    }
    OpId const op = operations_.draw();
    submit(op);
    if (done) {
        node_.life.callbacks.emplace(op.value(), std::move(done));
        return {};
    }
    node_.life.awaited = op;
    node_.fiber.wait();
    node_.life.awaited.reset();
    return node_.life.is_alive ? result_of(node_.life.result->outcome) : dead;
}

template <class Submit>
sys::DiskResult<> NodeDisk::operate_on_handle(std::string_view file, Done done, Submit submit) {
    return operate(file, std::move(done), [&](OpId op) {
        FileHandle const handle = node_.host.disk->reopen(file);
        submit(op, handle);
        node_.host.disk->close(handle);
    });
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
        if (auto const done =
                operate(file, {}, [&](OpId op) { node_.host.disk->read(op, file, from, left); });
            !done) {
            return std::unexpected{done.error()};
        }
        const Bytes& part = node_.life.result->content;
        content.append(reinterpret_cast<const char*>(part.data()), part.size());
    }
}

sys::DiskResult<> NodeDisk::create(std::string_view file, Done done) {
    return operate({}, std::move(done),
                   [&](OpId op) { node_.host.disk->close(node_.host.disk->create(op, file)); });
}

sys::DiskResult<> NodeDisk::write(std::string_view file, std::uint64_t offset,
                                  std::string_view data, Done done) {
    if (!node_.allows(offset <= file_bytes_max - std::min(file_bytes_max, data.size()), "write",
                      "bytes beyond 1 GiB")) {
        return dead;
    }
    if (data.empty()) {
        if (done) {
            node_.after({}, [done = std::move(done)] { done({}); });
        }
        return {};
    }
    return operate_on_handle(file, std::move(done), [&](OpId op, FileHandle handle) {
        trace_.fold(content_hash(broker::as_bytes(data)) ^ offset);
        node_.host.disk->write(op, handle, offset, broker::as_bytes(data));
    });
}

sys::DiskResult<> NodeDisk::truncate(std::string_view file, std::uint64_t size, Done done) {
    if (!node_.allows(size <= file_bytes_max, "truncate", "a size beyond 1 GiB")) {
        return dead;
    }
    return operate_on_handle(file, std::move(done), [&](OpId op, FileHandle handle) {
        node_.host.disk->truncate(op, handle, size);
    });
}

sys::DiskResult<> NodeDisk::sync(std::string_view file, Done done) {
    return operate_on_handle(file, std::move(done), [&](OpId op, FileHandle handle) {
        node_.host.disk->sync(op, handle);
    });
}

sys::DiskResult<> NodeDisk::rename(std::string_view from, std::string_view to, Done done) {
    return operate(from, std::move(done), [&](OpId op) { node_.host.disk->rename(op, from, to); });
}

sys::DiskResult<> NodeDisk::remove(std::string_view file, Done done) {
    return operate(file, std::move(done), [&](OpId op) { node_.host.disk->remove(op, file); });
}

sys::DiskResult<> NodeDisk::sync_directory(Done done) {
    return operate({}, std::move(done), [&](OpId op) { node_.host.disk->sync_dir(op); });
}

}  // namespace brokersim
