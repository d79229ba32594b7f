// Calls ISA-L.
#include "broker_core/base/crc32c.h"

#include <isa-l/crc.h>

namespace broker {

std::uint32_t crc32c(ByteSpan data, std::uint32_t seed) {
    // It only reads the bytes, and leaves the inversions to its caller.
    return ~crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<std::byte*>(data.data())),
                        static_cast<int>(data.size()), ~seed);
}

}  // namespace broker
