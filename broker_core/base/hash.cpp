// Calls xxHash.
#include "broker_core/base/hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace broker {

std::uint64_t hash_bytes(ByteSpan bytes) {
    return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace broker
