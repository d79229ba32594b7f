// Extents are rounded up to size classes, so that a released extent can be reused.
#include "sim/engine/spill_file.h"

#include <algorithm>
#include <bit>
#include <new>

namespace brokersim {
namespace {

/// Rounds up by less than an eighth.
std::size_t size_class_of(std::size_t size_bytes) {
    std::size_t const step = std::max<std::size_t>(std::bit_floor(size_bytes) / 8, 1);
    return (size_bytes + step - 1) / step * step;
}

}  // namespace

SpillFile::Extent::~Extent() {
    try {
        file_->released_[size_class_of(size_bytes_)].push_back(offset_);
    } catch (const std::bad_alloc&) {
        // Leak the extent instead of throwing: a run that is out of memory must still report its
        // own error.
    }
}

std::shared_ptr<const SpillFile::Extent> SpillFile::store(broker::ByteSpan bytes) {
    std::size_t const room = size_class_of(bytes.size());
    std::vector<std::uint64_t>& released = released_[room];
    std::uint64_t const offset = released.empty() ? end_ : released.back();
    if (!write(offset, bytes)) {
        return nullptr;
    }
    if (released.empty()) {
        end_ += room;
    } else {
        released.pop_back();
    }
    return std::make_shared<const Extent>(shared_from_this(), offset, bytes.size());
}

}  // namespace brokersim
