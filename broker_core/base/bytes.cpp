// Growth of byte buffers. std::vector handles all cases in one function, which costs more than a
// short copy. Here the usual cases have paths of their own, from which the compiler drops the rest.
#include "broker_core/base/bytes.h"

namespace broker {
namespace {

/// Computed from the ends, as std::vector does, so that the compiler sees the same condition.
bool has_room(const Bytes& target, std::size_t count) {
    const std::byte* const end = target.data() + target.size();
    return static_cast<std::size_t>(target.data() + target.capacity() - end) >= count;
}

[[gnu::noinline]] void grow_and_append(Bytes& target, ByteSpan source) {
    // insert() would move the bytes one by one.
    target.reserve(target.size() + std::max(target.size(), source.size()));
    append(target, source);
}

[[gnu::noinline]] void grow_and_append_zeros(Bytes& target, std::size_t count) {
    target.resize(target.size() + count);
}

}  // namespace

[[gnu::flatten]] void append(Bytes& target, ByteSpan source) {
    if (has_room(target, source.size())) {
        target.insert(target.end(), source.begin(), source.end());
    } else {
        grow_and_append(target, source);
    }
}

[[gnu::flatten]] void append_zeros(Bytes& target, std::size_t count) {
    if (has_room(target, count)) {
        target.resize(target.size() + count);
    } else {
        grow_and_append_zeros(target, count);
    }
}

}  // namespace broker
