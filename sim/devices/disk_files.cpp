// Keeps the directory and the file contents of a disk consistent with each other.
#include "sim/devices/disk_files.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <ranges>

namespace brokersim {

void DiskFiles::change_name(const DiskOperation& op) {
    std::uint64_t const sequence = contents_.next_sequence();
    if (op.kind == DiskOperation::Kind::create) {
        if (std::optional<std::uint32_t> const former = inode_named(op.from)) {
            replaced_.push_back(*former);
        }
        directory_.create(sequence, op.from, op.inode);
    } else if (op.kind == DiskOperation::Kind::rename) {
        directory_.rename(sequence, op.from, op.to);
    } else {
        CHECK(op.kind == DiskOperation::Kind::remove);
        directory_.remove(sequence, op.from);
    }
}

void DiskFiles::unlink_lost(std::string_view prefix) {
    std::vector<std::string> lost;
    for (const auto& [name, inode] : names()) {
        if (name.starts_with(prefix) && faults_.damage.is_lost(inode)) {
            lost.push_back(name);
        }
    }
    for (std::string& name : lost) {
        std::uint32_t const inode = names().at(name);
        auto const durable = directory_.durable().find(name);
        if (durable == directory_.durable().end() || durable->second != inode) {
            directory_.remove(contents_.next_sequence(), std::move(name));
            continue;
        }
        directory_.lose(name);
        if (!directory_.refers_to(inode)) {
            remove(inode);
        }
    }
}

void DiskFiles::remove(std::uint32_t inode) {
    faults_.owed.forget_file(inode);
    contents_.remove(inode);
}

void DiskFiles::remove_all(const std::vector<std::uint32_t>& inodes) {
    for (std::uint32_t const inode : inodes) {
        remove(inode);
    }
    std::erase_if(replaced_, [this](std::uint32_t inode) { return free_if_orphaned(inode); });
}

bool DiskFiles::free_if_orphaned(std::uint32_t inode) {
    bool const is_orphaned = !directory_.refers_to(inode) && contents_.at(inode).handles == 0;
    if (is_orphaned) {
        contents_.free_blocks(inode);
    }
    return is_orphaned;
}

void DiskFiles::close_all() {
    contents_.close_all();
    for (std::uint32_t inode = 0; inode < contents_.all().size(); ++inode) {
        free_if_orphaned(inode);
    }
}

void DiskFiles::read_from_media() {
    ++machine_start_;
    contents_.close_all();
    faults_.damage.drop_all_cached();
    watcher_.power_lost(node_);
    keep_named();
}

void DiskFiles::keep_named() {
    replaced_.clear();
    std::vector<bool> named(contents_.all().size(), false);
    for (const auto& [name, inode] : names()) {
        named[inode] = true;
    }
    for (std::uint32_t inode = 0; inode < named.size(); ++inode) {
        if (named[inode]) {
            contents_.read_from_media(inode);
        } else if (contents_.at(inode).in_use) {
            contents_.remove(inode);
        }
    }
    for (const auto& [name, inode] : names()) {
        watcher_.survived(node_, inode, name, contents_.at(inode).durable);
    }
    watcher_.survivors_told(node_);
}

void DiskFiles::replace(const DiskImage& image) {
    ++machine_start_;
    faults_.lies.clear();
    // The watcher must forget the old files first, because the new ones may have the same names.
    watcher_.power_lost(node_);
    Directory::Names names;
    for (const FileImage& other : image) {
        DiskFile file;
        file.durable = FileBytes{other.written, other.size};
        file.reserved = other.size;
        std::uint32_t const inode = contents_.add(other.name, std::move(file));
        // Report only part of the trailing zeros here; keep_named() later reports the full size.
        std::uint64_t const length =
            std::min(other.size, other.written.size() + unwritten_bytes_max);
        watcher_.written(node_, inode, 0, contents_.at(inode).durable.part(0, length));
        names[other.name] = inode;
    }
    directory_.replace(std::move(names));
    keep_named();
}

DiskImage DiskFiles::image() const {
    DiskImage image;
    for (const auto& [name, inode] : directory_.durable()) {
        const FileBytes& durable = contents_.at(inode).durable;
        image.push_back(FileImage{name, durable.written, durable.size});
    }
    return image;
}

DiskImage DiskFiles::cached_image() const {
    DiskImage image;
    for (const auto& [name, inode] : names()) {
        const DiskFile& file = contents_.at(inode);
        FileBytes bytes = file.cached.value_or(file.durable);
        for (const FileChange& change : file.unsynced) {
            bytes.apply(change);
        }
        image.push_back(FileImage{name, std::move(bytes.written), bytes.size});
    }
    return image;
}

ByteSpan DiskFiles::durable_bytes(std::string_view name) const {
    auto const found = directory_.durable().find(name);
    return found == directory_.durable().end() ? ByteSpan{}
                                               : contents_.at(found->second).durable.written.span();
}

bool DiskFiles::matches_image(const DiskImage& image) const {
    const Directory::Names& names = directory_.durable();
    // The newest segments come last, and differ most often.
    return names.size() == image.size() &&
           std::equal(names.rbegin(), names.rend(), image.rbegin(),
                      [this](const auto& name, const FileImage& other) {
                          const FileBytes& durable = contents_.at(name.second).durable;
                          return name.first == other.name &&
                                 same_bytes(durable.written, durable.size, other.written,
                                            other.size);
                      });
}

std::vector<std::pair<std::string, Bytes>> DiskFiles::readable() const {
    std::vector<std::pair<std::string, Bytes>> files;
    for (const auto& [name, inode] : names()) {
        const DiskFile& file = contents_.at(inode);
        Bytes content = file.read(0, file.size - zeros_at_end(name).size_bytes);
        faults_.damage.show_all(inode, content);
        files.emplace_back(name, std::move(content));
    }
    return files;
}

bool DiskFiles::is_damaged() const {
    return faults_.damage.any() &&
           std::any_of(names().begin(), names().end(), [this](const auto& named) {
               return faults_.damage.is_damaged(named.second);
           });
}

broker::UnwrittenEnd DiskFiles::zeros_at_end(std::string_view name) const {
    std::optional<std::uint32_t> const inode = inode_named(name);
    if (!inode) {
        return {};
    }
    const DiskFile& file = contents_.at(*inode);
    bool const has_faults = faults_.errors.any() || faults_.damage.any();
    if (has_faults && file.size <= unwritten_bytes_max) {
        return {};  // report no zeros, so that the reader reads on and hits the faults
    }
    std::uint64_t const read_to = has_faults ? std::max(file.content_end() + unwritten_bytes_max,
                                                        faults_.damage.end_in(*inode))
                                             : file.content_end();
    std::uint64_t const begin = units_in(smallest_sector, 0, read_to) * smallest_sector;
    return begin > 0 && begin < file.size ? broker::UnwrittenEnd{begin, file.size - begin}
                                          : broker::UnwrittenEnd{};
}

void DiskFiles::spill(SpillFile& file) const {
    for (const DiskFile& each : contents_.all()) {
        if (each.handles == 0) {
            each.durable.written.spill(file);
        }
    }
    page_file_.spill(file);
}

std::vector<SharedBytes> media_bytes(const DiskFiles& files, const DiskLies& lies) {
    std::vector<SharedBytes> all;
    all.reserve(files.contents().all().size());
    for (const DiskFile& file : files.contents().all()) {
        all.push_back(file.durable.written);
    }
    for (const DiskLies::Lie& lie : lies.told() | std::views::reverse) {
        all[lie.inode].write(lie.offset, lie.before);
    }
    return all;
}

std::uint64_t image_bytes(const DiskFiles& files) {
    std::uint64_t bytes = 0;
    for (const auto& [name, inode] : files.names()) {
        bytes += files.contents().at(inode).size;
    }
    return bytes;
}

}  // namespace brokersim
