// SpillFile: where a long run puts the data that it seldom reads, such as old segments.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace brokersim {

/// Divides the file into extents, and reuses those that were released; a derived class stores the
/// bytes. Extents share the ownership of their file, so make it with std::make_shared.
class SpillFile : public std::enable_shared_from_this<SpillFile> {
public:
    /// A range of bytes in the file. The destructor releases it for reuse.
    class Extent {
    public:
        Extent(std::shared_ptr<SpillFile> file, std::uint64_t offset, std::size_t size_bytes)
            : file_{std::move(file)}, offset_{offset}, size_bytes_{size_bytes} {}
        Extent(const Extent&) = delete;
        Extent& operator=(const Extent&) = delete;
        ~Extent();

        [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
        /// Requires from + into.size() <= size_bytes().
        void read(std::size_t from, std::span<std::byte> into) const {
            file_->read(offset_ + from, into);
            file_->read_bytes_ += into.size();
        }

    private:
        std::shared_ptr<SpillFile> file_;
        std::uint64_t offset_;
        std::size_t size_bytes_;
    };

    SpillFile() = default;
    SpillFile(const SpillFile&) = delete;
    SpillFile& operator=(const SpillFile&) = delete;
    virtual ~SpillFile() = default;

    /// Writes the bytes to a new extent. Returns nullptr if the write fails.
    [[nodiscard]] std::shared_ptr<const Extent> store(broker::ByteSpan bytes);
    /// How many bytes were read from the file so far.
    [[nodiscard]] std::uint64_t read_bytes() const { return read_bytes_; }

private:
    /// Returns whether all bytes were written. `offset` may lie past the end of the file.
    [[nodiscard]] virtual bool write(std::uint64_t offset, broker::ByteSpan bytes) = 0;
    /// Requires that these bytes were written.
    virtual void read(std::uint64_t offset, std::span<std::byte> into) const = 0;

    /// The offsets of the free extents, by size class.
    std::map<std::size_t, std::vector<std::uint64_t>> released_;
    std::uint64_t end_ = 0;
    std::uint64_t read_bytes_ = 0;
};

}  // namespace brokersim
