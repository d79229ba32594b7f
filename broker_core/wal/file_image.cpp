// Reads a file and continues after each unreadable sector.
#include "broker_core/wal/file_image.h"

#include "broker_core/base/check.h"
#include "broker_core/wal/frame.h"

#include <algorithm>
#include <utility>

namespace broker::wal {

void FileImage::add_unwritten(std::uint64_t count) {
    CHECK(count <= unwritten_bytes);
    unwritten_bytes -= count;
    bytes.reserve(bytes.size() + count);  // resize() alone may double a large buffer
    bytes.resize(bytes.size() + count);
}

bool FileImage::was_read(std::uint64_t begin, std::uint64_t end) const {
    return std::none_of(holes.begin(), holes.end(),
                        [=](const Hole& hole) { return hole.begin < end && begin < hole.end; });
}

Result<FileImage> read_image(Disk& disk, const std::string& name) {
    Result<FileImage> image = read_written(disk, name);
    if (image) {
        image->add_unwritten(image->unwritten_bytes);
    }
    return image;
}

Result<FileImage> read_written(Disk& disk, const std::string& name) {
    FileImage image{name, {}};
    UnwrittenEnd const unwritten = disk.unwritten_end(name);
    std::uint64_t lost = 0;
    for (;;) {
        std::uint64_t const at = image.bytes.size();
        if (at == unwritten.begin) {
            image.unwritten_bytes = unwritten.size_bytes;
            break;
        }
        Result<Bytes> part = disk.read(name, at);
        if (part && part->empty()) {
            break;
        }
        if (part) {
            if (at == 0) {
                image.bytes = std::move(*part);
            } else {
                if (unwritten.begin != UnwrittenEnd{}.begin) {
                    image.bytes.reserve(unwritten.begin);
                }
                append(image.bytes, *part);
            }
            continue;
        }
        ++lost;
        if (part.error().code != ErrorCode::io_error || lost > lost_sectors_max) {
            return std::unexpected{part.error()};
        }
        std::uint64_t const next = (at / sector_bytes + 1) * sector_bytes;
        image.bytes.resize(next);
        if (!image.holes.empty() && image.holes.back().end == at) {
            image.holes.back().end = next;
        } else {
            image.holes.push_back(FileImage::Hole{at, next});
        }
    }
    bool const nothing =
        !image.holes.empty() && image.holes.front() == FileImage::Hole{0, image.bytes.size()};
    if (nothing) {
        return fail(ErrorCode::io_error, "wal: a file is entirely unreadable");
    }
    return image;
}

}  // namespace broker::wal
