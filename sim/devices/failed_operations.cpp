// OperationRunner: which operations fail, for lack of space or because of a fault, and their
// partial effects.
#include "sim/devices/operation_runner.h"

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::DiskOutcome;
using Kind = DiskOperation::Kind;

namespace {

/// Whether the sync has to find space for some of the bytes that it covers.
bool needs_space(const DiskFile& file, const DiskOperation& sync) {
    return std::any_of(file.unsynced.begin(), file.unsynced.end(), [&](const FileChange& change) {
        return change.sequence <= sync.covers && !change.resizes &&
               change.offset + change.data.size() > file.reserved;
    });
}

}  // namespace

DiskWork OperationRunner::work_of(const DiskOperation& op) const {
    if (spec_.traits.copy_on_write && op.kind == Kind::write) {
        return DiskWork::grow;
    }
    if (spec_.traits.copy_on_write && op.kind == Kind::sync && covers_anything(op)) {
        return DiskWork::sync;
    }
    switch (op.kind) {
        case Kind::create:
            return DiskWork::create;
        case Kind::rename:
            return DiskWork::rename;
        case Kind::sync:
            return needs_space(files_.contents().at(op.inode), op) ? DiskWork::sync
                                                                   : DiskWork::sync_in_place;
        case Kind::sync_dir:
            return DiskWork::sync_names;
        case Kind::write:
            return op.offset + op.data.size() > files_.contents().at(op.inode).allocated
                       ? DiskWork::grow
                       : DiskWork::write;
        case Kind::allocate:
            return op.offset > files_.contents().at(op.inode).allocated ? DiskWork::allocate
                                                                        : DiskWork::resize;
        case Kind::read:
            return DiskWork::read;
        case Kind::remove:
            return DiskWork::remove;
        case Kind::truncate:
            break;
    }
    return DiskWork::resize;
}

bool OperationRunner::covers_anything(const DiskOperation& sync) const {
    const std::vector<FileChange>& unsynced = files_.contents().at(sync.inode).unsynced;
    return !unsynced.empty() && unsynced.front().sequence <= sync.covers;
}

std::uint64_t OperationRunner::draw_part(const DiskOperation& op, std::uint64_t choice) {
    std::uint64_t const length = op.data.size();
    if (choice != 1) {
        return choice == 0 ? 0 : length;
    }
    std::uint64_t const first_border = disk_page - op.offset % disk_page;
    std::uint64_t const pages = length > first_border ? 1 + (length - first_border) / disk_page : 0;
    std::uint64_t const kept = random_.below(pages + 1);
    return kept == 0 ? 0 : first_border + (kept - 1) * disk_page;
}

void OperationRunner::write_part(const DiskOperation& op, std::uint64_t length) {
    if (length > 0) {
        ByteSpan const data = ByteSpan{op.data}.first(length);
        files_.contents().write(op.inode, op.offset, Bytes{data.begin(), data.end()});
    }
}

void OperationRunner::write_back(std::uint32_t inode) {
    OwedErrors::Elements const elements = faults_.errors.strike_writeback();
    if (elements.empty()) {
        return;
    }
    // A file system that rolls back failed writes does so later, in the sync that reports the
    // error. On the others, the pages fail now.
    if (spec_.traits.sync_failure != SyncFailure::rolls_back) {
        fail_pages(inode, files_.contents().last_sequence(), BadPages::old, no_element);
    }
    faults_.owed.owe(inode, elements);
}

void OperationRunner::fail(DiskOperation& op, DiskOutcome outcome) {
    bool const changes_metadata =
        !op.is_write() && op.kind != Kind::sync && op.kind != Kind::sync_dir;
    // POSIX promises an unchanged directory only for errors other than EIO. So after EIO the
    // operation may have taken effect.
    if (changes_metadata && outcome == DiskOutcome::io_error && random_.below(2) == 0) {
        perform(op);
    } else if (op.is_write()) {
        std::uint64_t const choice = random_.below(3);
        write_part(op, draw_part(op, choice));
    } else if (op.kind == Kind::create) {
        files_.remove(op.inode);  // also drops writes that completed before the create
        files_.contents().at(op.inode).refused = true;
    } else if (op.kind == Kind::sync) {
        if (spec_.traits.sync_failure == SyncFailure::rolls_back) {
            files_.contents().roll_back(op.inode, op.covers);
        } else {
            fail_pages(op.inode, op.covers, BadPages::old, no_element);
        }
    }
}

void OperationRunner::fail_pages(std::uint32_t inode, std::uint64_t covers, BadPages bad_pages,
                                 std::uint32_t element) {
    DiskFile& file = files_.contents().at(inode);
    std::vector<FileChange> const covered = files_.contents().take_covered(inode, covers);
    std::uint64_t pages = 0;
    for (const FileChange& change : covered) {
        pages += units_in(disk_page, change.offset, change.data.size());
    }
    // The failure hits either one random page, or all pages from a random one on.
    bool const single = random_.below(2) == 0;
    std::uint64_t const first_bad = pages == 0 ? 0 : random_.below(pages);
    std::uint64_t number = 0;
    for (const FileChange& change : covered) {
        if (change.resizes) {
            file.durable.resize(change.offset);
            continue;
        }
        bool whole = true;
        for (std::uint64_t at = 0; at < change.data.size(); ++number) {
            std::uint64_t const offset = change.offset + at;
            std::uint64_t const length =
                std::min<std::uint64_t>(disk_page - offset % disk_page, change.data.size() - at);
            bool const bad = single ? number == first_bad : number >= first_bad;
            if (bad && bad_pages == BadPages::reported_good) {
                faults_.lies.tell(
                    DiskLies::Lie{element, inode, offset, file.durable.part(offset, length)});
            }
            // A lying sync writes the page here, and a power loss reverts it by the recorded lie.
            bool const kept = !bad || bad_pages == BadPages::reported_good;
            if (kept) {
                file.durable.write(offset, ByteSpan{change.data}.subspan(at, length));
            }
            whole = whole && kept;
            at += length;
        }
        // The oracle's watcher hears only of writes that survived whole, because a log frame with a
        // gap counts as lost.
        if (whole) {
            files_.contents().report_durable(inode, change);
        }
    }
}

}  // namespace brokersim
