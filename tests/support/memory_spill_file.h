// A spill file in memory, which counts its use and can be full.
#pragma once

#include "sim/engine/spill_file.h"

#include <algorithm>
#include <cstdint>

namespace brokersim::test {

class MemorySpillFile final : public SpillFile {
public:
    std::optional<std::uint64_t> append(broker::ByteSpan more) override {
        if (bytes.size() + more.size() > capacity_bytes) {
            return std::nullopt;
        }
        broker::append(bytes, more);
        return bytes.size() - more.size();
    }
    void read(std::uint64_t offset, std::span<std::byte> into) const override {
        std::ranges::copy(std::span{bytes}.subspan(offset, into.size()), into.begin());
        ++reads;
    }

    broker::Bytes bytes;
    std::size_t capacity_bytes = SIZE_MAX;
    mutable std::uint64_t reads = 0;
};

}  // namespace brokersim::test
