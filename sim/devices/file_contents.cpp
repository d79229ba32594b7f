// Changes of files: into the cache at once, onto the media by a sync.
#include "sim/devices/file_contents.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace brokersim {
namespace {

/// The position after the last change that a sync up to `up_to` covers.
std::vector<FileChange>::iterator end_of_covered(DiskFile& file, std::uint64_t up_to) {
    return std::ranges::find_if(file.unsynced,
                                [=](const FileChange& change) { return change.sequence > up_to; });
}

}  // namespace

std::uint32_t FileContents::add(std::string_view name, DiskFile file) {
    auto const inode = static_cast<std::uint32_t>(files_.size());
    file.in_use = true;
    allocated_bytes_ += file.allocated;
    files_.push_back(std::move(file));
    watcher_.file_created(node_, inode, name);
    return inode;
}

void FileContents::add_change(std::uint32_t inode, bool resizes, std::uint64_t offset, Bytes data) {
    files_[inode].unsynced.push_back(FileChange{next_sequence(), resizes, offset, std::move(data)});
}

[[gnu::flatten]] void FileContents::write(std::uint32_t inode, std::uint64_t offset, Bytes data) {
    DiskFile& file = files_[inode];
    set_allocated(file, std::max(file.allocated, offset + data.size()));
    if (faults_.damage.any()) {
        faults_.damage.dirtied(inode, offset, data.size());
    }
    written_bytes_ += std::max(offset + data.size(), file.written_end) - file.written_end;
    watcher_.written(node_, inode, offset, data);
    add_change(inode, false, offset, std::move(data));
    file.note(file.unsynced.back());
}

void FileContents::resize(std::uint32_t inode, std::uint64_t size) {
    DiskFile& file = files_[inode];
    if (!file.in_use) {
        return;  // the file was removed meanwhile
    }
    if (size < file.size) {
        set_allocated(file, std::min(file.allocated, size));
        file.reserved = std::min(file.reserved, size);
    }
    add_change(inode, true, size, Bytes{});
    file.note(file.unsynced.back());
}

void FileContents::allocate(std::uint32_t inode, std::uint64_t size) {
    DiskFile& file = files_[inode];
    set_allocated(file, std::max(file.allocated, size));
    file.reserved = std::max(file.reserved, size);
    if (file.size < size) {
        resize(inode, size);
    }
}

[[gnu::flatten]] void FileContents::sync(std::uint32_t inode, std::uint64_t up_to) {
    DiskFile& file = files_[inode];
    auto const covered = end_of_covered(file, up_to);
    for (auto change = file.unsynced.begin(); change != covered; ++change) {
        if (file.cached) {
            file.cached->apply(*change);
        }
        if (change->resizes) {
            file.durable.resize(change->offset);
            continue;
        }
        on_synced_write(inode, *change);
        report_durable(inode, *change);
        file.reserved = std::max(file.reserved, change->offset + change->data.size());
        // A write over the whole file gives its buffer to the file.
        if (change->offset > 0 || change->data.size() != file.durable.size ||
            !file.durable.written.try_swap(change->data)) {
            file.durable.write(change->offset, change->data);
        }
        constexpr std::size_t spare_max = 16;
        if (spare_.size() < spare_max) {
            spare_.push_back(std::move(change->data));
        }
    }
    file.unsynced.erase(file.unsynced.begin(), covered);
}

std::vector<FileChange> FileContents::take_covered(std::uint32_t inode, std::uint64_t up_to) {
    DiskFile& file = files_[inode];
    auto const covered = end_of_covered(file, up_to);
    std::vector<FileChange> taken{std::make_move_iterator(file.unsynced.begin()),
                                  std::make_move_iterator(covered)};
    file.unsynced.erase(file.unsynced.begin(), covered);
    if (!file.cached && !taken.empty()) {
        file.cached = file.durable;
    }
    for (const FileChange& change : taken) {
        file.cached->apply(change);
    }
    return taken;
}

void FileContents::on_synced_write(std::uint32_t inode, const FileChange& change) {
    DiskFile& file = files_[inode];
    DiskLies& lies = faults_.lies;
    file.synced_write = lies.count_synced_write();
    if (lies.lying()) {
        lies.tell(DiskLies::Lie{lies.liar(), inode, change.offset,
                                file.durable.part(change.offset, change.data.size())});
        return;
    }
    if (lies.any()) {
        lies.corrected(inode, change.offset, change.data);
    }
    if (faults_.damage.any()) {
        faults_.damage.overwritten(inode, change.offset, change.data.size());
    }
}

void FileContents::roll_back(std::uint32_t inode, std::uint64_t up_to) {
    DiskFile& file = files_[inode];
    std::erase_if(file.unsynced,
                  [=](const FileChange& change) { return change.sequence <= up_to; });
    file.drop_cached();
    watcher_.reverted(node_, inode, file.read(0, file.written_end));
    faults_.errors.mark_rolled_back();
}

void FileContents::report_cut_write(std::uint32_t inode, std::uint64_t write_end) {
    const DiskFile& file = files_[inode];
    std::uint64_t const end = std::max(file.written_end, write_end) + unwritten_bytes_max;
    watcher_.written(node_, inode, 0, file.read(0, std::min(end, file.size)));
}

void FileContents::report_held(std::uint32_t inode, std::uint64_t offset, std::uint64_t size) {
    const DiskFile& file = files_[inode];
    // Report nothing past the end of the file: those bytes are missing, not zeros.
    std::uint64_t const end = std::min(offset + size, file.size);
    if (file.in_use && offset < end) {
        watcher_.written(node_, inode, offset, file.read(offset, end - offset));
    }
}

void FileContents::remove(std::uint32_t inode) {
    DiskFile gone;
    gone.handles = files_[inode].handles;
    set_allocated(files_[inode], gone.handles > 0 ? files_[inode].allocated : 0);
    gone.allocated = files_[inode].allocated;
    files_[inode] = std::move(gone);
    faults_.damage.forget(inode);
}

void FileContents::open(std::uint32_t inode, std::uint32_t most) {
    DiskFile& file = files_[inode];
    file.unopened = open_files_ >= most;
    if (!file.unopened) {
        ++file.handles;
        ++open_files_;
    }
}

void FileContents::close(std::uint32_t inode) {
    DiskFile& file = files_[inode];
    if (file.handles == 0) {
        return;  // the open failed, or the process that opened it is dead
    }
    --file.handles;
    --open_files_;
    if (file.handles == 0 && !file.in_use) {
        set_allocated(file, 0);
    }
}

void FileContents::close_all() {
    for (std::uint32_t inode = 0; open_files_ > 0; ++inode) {
        while (files_[inode].handles > 0) {
            close(inode);
        }
    }
}

void FileContents::read_from_media(std::uint32_t inode) {
    DiskFile& file = files_[inode];
    file.unsynced.clear();
    file.drop_cached();
    // Reserved space stays reserved, up to the durable size of the file.
    file.reserved = std::min(file.reserved, file.durable.size);
    set_allocated(file, std::max<std::uint64_t>(file.durable.written.size(), file.reserved));
}

Bytes FileContents::buffer_with(ByteSpan content) {
    Bytes bytes;
    if (!spare_.empty()) {
        bytes = std::move(spare_.back());
        spare_.pop_back();
    }
    bytes.assign(content.begin(), content.end());
    return bytes;
}

}  // namespace brokersim
