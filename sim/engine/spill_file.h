// SpillFile: where a long run puts the data that it seldom reads, such as old segments.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

namespace brokersim {

/// Data that was spilled shares the ownership of its file, so make one with std::make_shared.
class SpillFile : public std::enable_shared_from_this<SpillFile> {
public:
    SpillFile() = default;
    SpillFile(const SpillFile&) = delete;
    SpillFile& operator=(const SpillFile&) = delete;
    virtual ~SpillFile() = default;

    /// Returns the offset of the bytes; nullopt if the file cannot take them.
    [[nodiscard]] virtual std::optional<std::uint64_t> append(broker::ByteSpan bytes) = 0;
    /// Requires that these bytes were appended.
    virtual void read(std::uint64_t offset, std::span<std::byte> into) const = 0;
};

}  // namespace brokersim
