// Names the file of an operation, and the bytes that it concerns.
#include "sim/devices/operation_text.h"

#include "sim/devices/virtual_disk.h"

#include <fmt/core.h>

namespace brokersim {

std::string operation_text(const VirtualDisk& disk, std::uint32_t slot) {
    return operation_text(disk, disk.operations().at(slot));
}

std::string operation_text(const VirtualDisk& disk, const DiskOperation& op) {
    using Kind = DiskOperation::Kind;
    std::string name = "a file without a name";
    for (const DiskOperation& other : disk.operations().slots()) {
        name = other.in_flight && other.kind == Kind::create && other.inode == op.inode ? other.from
                                                                                        : name;
    }
    for (const auto& [of, inode] : disk.files().names()) {
        name = inode == op.inode ? of : name;
    }
    switch (op.kind) {
        case Kind::create:
            return "create " + op.from;
        case Kind::write:
            return fmt::format("write {}{}, {} bytes at {}", op.then_syncs ? "and sync " : "", name,
                               op.data.size(), op.offset);
        case Kind::sync:
            return "sync " + name;
        case Kind::truncate:
            return fmt::format("truncate {} to {} bytes", name, op.offset);
        case Kind::allocate:
            return fmt::format("allocate {} bytes of {}", op.offset, name);
        case Kind::rename:
            return fmt::format("rename {} to {}", op.from, op.to);
        case Kind::remove:
            return "remove " + op.from;
        case Kind::sync_dir:
            return "sync of the directory";
        case Kind::read:
            return fmt::format("read {}, {} bytes at {}", op.from, op.length, op.offset);
    }
    return "";
}

}  // namespace brokersim
