// Bytes of files, whose trailing zeros are not stored.
#include "sim/devices/disk_file.h"

#include <algorithm>
#include <cstring>

namespace brokersim {

void FileBytes::write(std::uint64_t offset, ByteSpan data) {
    if (data.empty()) {
        return;  // an empty pwrite has no effect (POSIX.1-2017)
    }
    std::uint64_t const end = offset + data.size();
    if (written.capacity() < end) {
        // Grow fourfold: doubling would copy a log file too often while it is written.
        constexpr std::uint64_t growth = 4;
        written.reserve(size < end ? std::max(end, 2 * written.size())
                                   : std::min(size, end * growth));
    }
    written.write(offset, data);
    size = std::max(size, end);
}

void FileBytes::resize(std::uint64_t new_size) {
    written.truncate(new_size);
    size = new_size;
}

void FileBytes::apply(const FileChange& change) {
    if (change.resizes) {
        resize(change.offset);
    } else {
        write(change.offset, change.data);
    }
}

Bytes FileBytes::part(std::uint64_t offset, std::uint64_t length) const {
    std::uint64_t const begin = std::min(offset, written.size());
    Bytes bytes;
    bytes.reserve(length);
    written.copy(begin, std::min(length, written.size() - begin), bytes);
    bytes.resize(length);
    return bytes;
}

Bytes DiskFile::read(std::uint64_t offset, std::uint64_t length) const {
    const FileBytes& below = cached ? *cached : durable;
    Bytes bytes = below.part(offset, length);
    std::uint64_t end_so_far = below.written.size();
    for (const FileChange& change : unsynced) {
        std::uint64_t const change_end =
            change.resizes ? end_so_far : change.offset + change.data.size();
        std::uint64_t const begin = std::max(offset, change.offset);
        std::uint64_t const end = std::min(offset + length, change_end);
        end_so_far = std::max(end_so_far, change_end);
        if (begin >= end) {
            continue;
        }
        std::byte* const target = bytes.data() + (begin - offset);
        if (change.resizes) {
            std::memset(target, 0, end - begin);
        } else {
            std::memcpy(target, change.data.data() + (begin - change.offset), end - begin);
        }
    }
    return bytes;
}

std::uint64_t DiskFile::content_end() const {
    std::uint64_t end = written_end;
    for (std::uint64_t length = 64; end > 0; length *= 2) {
        std::uint64_t const begin = end - std::min(end, length);
        Bytes const part = read(begin, end - begin);
        if (!is_zero(part)) {
            auto const last = std::find_if(part.rbegin(), part.rend(),
                                           [](std::byte byte) { return byte != std::byte{}; });
            return end - static_cast<std::uint64_t>(last - part.rbegin());
        }
        end = begin;
    }
    return 0;
}

void DiskFile::note(const FileChange& change) {
    if (change.resizes) {
        size = change.offset;
        written_end = std::min(written_end, size);
    } else if (!change.data.empty()) {
        written_end = std::max(written_end, change.offset + change.data.size());
        size = std::max(size, written_end);
    }
}

void DiskFile::drop_cached() {
    cached.reset();
    size = durable.size;
    written_end = durable.written.size();
    for (const FileChange& change : unsynced) {
        note(change);
    }
}

Bytes FileImage::content() const {
    Bytes content;
    content.reserve(size);
    broker::append(content, written.span());
    content.resize(size);
    return content;
}

bool same_bytes(ByteSpan a, std::uint64_t a_size, ByteSpan b, std::uint64_t b_size) {
    // Compare the ends first: logs grow, so two versions of a file usually differ there.
    std::size_t const both = std::min(a.size(), b.size());
    return a_size == b_size && is_zero(a.subspan(both)) && is_zero(b.subspan(both)) &&
           is_equal(a.first(both), b.first(both));
}

bool same_bytes(const SharedBytes& a, std::uint64_t a_size, const SharedBytes& b,
                std::uint64_t b_size) {
    if (a_size != b_size) {
        return false;
    }
    return a.size() == b.size() ? a.starts_with(b) : same_bytes(a.span(), a_size, b.span(), b_size);
}

bool operator==(const FileImage& a, const FileImage& b) {
    return a.name == b.name && same_bytes(a.written, a.size, b.written, b.size);
}

}  // namespace brokersim
