// UnparsedBytes: the parts of a segment file that have not yet formed whole frames.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>
#include <functional>
#include <set>
#include <vector>

namespace brokersim {

/// Short writes, failed writes and rewrites deliver a frame in pieces that overlap and interleave
/// with those of other frames. The pieces overlay each other here as they do in the file.
class UnparsedBytes {
public:
    /// Parses frames from the first of the bytes on; returns the offset behind the last whole one.
    using Parser = std::function<std::uint64_t(std::uint64_t offset, broker::ByteSpan data)>;

    /// Whether the range overlaps or adjoins bytes that are kept.
    [[nodiscard]] bool touches(std::uint64_t begin, std::uint64_t end) const;
    /// Overlays the bytes, and parses every frame that they may have completed.
    void add(std::uint64_t offset, broker::ByteSpan data, const Parser& parse);
    void clear() { runs_.clear(); }

private:
    /// Contiguous bytes of the file.
    struct Run {
        std::uint64_t offset = 0;
        broker::Bytes bytes;
        std::set<std::uint64_t> starts;  // where a frame may begin: at a write, or behind a frame

        [[nodiscard]] std::uint64_t end() const { return offset + bytes.size(); }
        [[nodiscard]] bool touches(std::uint64_t from, std::uint64_t to) const {
            return offset <= to && from <= end();
        }
        void overlay(std::uint64_t at, broker::ByteSpan data);
    };

    /// Removes the runs that touch the range and returns them as one that covers it.
    Run take_covering(std::uint64_t begin, std::uint64_t end);

    std::vector<Run> runs_;  // ascending, with gaps between them
};

}  // namespace brokersim
