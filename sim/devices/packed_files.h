// PackedFiles: the contents of several files, in which bytes that repeat are stored once.
//
// The replicas of a partition write the same payloads between different frame headers, and each at
// its own offsets. Frames begin at multiples of eight bytes, so only such words are compared.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace brokersim {

class PackedFiles {
public:
    static constexpr std::size_t total_bytes_max = std::size_t{1} << 34U;

    /// Requires that the files have less than total_bytes_max together.
    explicit PackedFiles(std::span<const broker::ByteSpan> files);

    [[nodiscard]] std::size_t size_of(std::size_t file) const { return files_[file].size_bytes; }
    /// Appends these bytes of a file to `target`. Requires offset + length <= size_of(file).
    void copy(std::size_t file, std::size_t offset, std::size_t length,
              broker::Bytes& target) const;
    /// The memory that all contents take.
    [[nodiscard]] std::size_t held_bytes() const;

private:
    /// Consecutive words of a file, up to its next run, that are consecutive in words_, too.
    struct Run {
        std::uint32_t in_file = 0;
        std::uint32_t in_words = 0;
    };
    struct File {
        std::size_t size_bytes = 0;
        std::vector<Run> runs;  // ascending; the first one begins at 0
    };
    class Packer;

    std::vector<std::uint64_t> words_;
    std::vector<File> files_;
};

}  // namespace brokersim
