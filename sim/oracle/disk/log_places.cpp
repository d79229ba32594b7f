// Walks the durable chain of segments.
#include "sim/oracle/disk/log_places.h"

namespace brokersim {

std::vector<FrameSpan> durable_frames(const ReplicaFiles& files) {
    std::vector<FrameSpan> frames;
    const BaseFile* const base = files.newest_base(true);
    std::vector<const Segment*> const chain = files.durable_chain();
    for (std::size_t i = 0; i < chain.size(); ++i) {
        const Segment* const next = i + 1 < chain.size() ? chain[i + 1] : nullptr;
        if (next != nullptr && base != nullptr && next->header.first_index <= base->index.next()) {
            continue;
        }
        for (const Frame& frame : chain[i]->frames()) {
            if (frame.durable && (next == nullptr || frame.end <= next->header.previous_length)) {
                frames.push_back(FrameSpan{chain[i]->inode, frame.offset, frame.end});
            }
        }
    }
    return frames;
}

std::vector<std::uint32_t> chain_files(const ReplicaFiles& files) {
    std::vector<std::uint32_t> inodes;
    for (const Segment* const segment : files.durable_chain()) {
        inodes.push_back(segment->inode);
    }
    return inodes;
}

std::vector<std::uint32_t> base_files(const ReplicaFiles& files) {
    const BaseFile* const base = files.newest_base(true);
    return base == nullptr ? std::vector<std::uint32_t>{} : std::vector{base->inode};
}

}  // namespace brokersim
