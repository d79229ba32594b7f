// A spill file in memory, which can be full.
#pragma once

#include "sim/engine/spill_file.h"

#include <algorithm>
#include <cstdint>

namespace brokersim::test {

class MemorySpillFile final : public SpillFile {
public:
    broker::Bytes content;
    std::size_t capacity_bytes = SIZE_MAX;
    std::uint64_t writes = 0;

private:
    bool write(std::uint64_t offset, broker::ByteSpan bytes) override {
        if (offset + bytes.size() > capacity_bytes) {
            return false;
        }
        content.resize(std::max<std::size_t>(content.size(), offset + bytes.size()));
        std::copy(bytes.begin(), bytes.end(), content.data() + offset);
        ++writes;
        return true;
    }
    void read(std::uint64_t offset, std::span<std::byte> into) const override {
        std::copy_n(content.data() + offset, into.size(), into.data());
    }
};

}  // namespace brokersim::test
