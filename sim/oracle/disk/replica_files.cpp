// Which files of a disk make up a log.
#include "sim/oracle/disk/replica_files.h"

#include "broker_core/wal/base_layout.h"

#include <algorithm>
#include <iterator>

namespace brokersim {

namespace wal = broker::wal;

namespace {

Segment* first_not_before(broker::Fifo<Segment>& segments, SegmentId id) {
    return std::ranges::lower_bound(segments, id, {},
                                    [](const Segment& segment) { return segment.header.segment; });
}

}  // namespace

std::optional<BaseFile> BaseFile::parse(ByteSpan data) {
    if (data.size() < wal::base_term_at + sizeof(std::uint64_t)) {
        return std::nullopt;
    }
    BaseFile base;
    base.installed = data[wal::base_installed_at] != std::byte{0};
    base.index = LogIndex{broker::load_le<std::uint64_t>(data.data() + wal::base_index_at)};
    base.term = Term{broker::load_le<std::uint64_t>(data.data() + wal::base_term_at)};
    return base;
}

std::size_t ReplicaFiles::insert(Segment fresh) {
    ids_by_inode_.emplace(fresh.inode, fresh.header.segment);
    Segment* const at = first_not_before(segments, fresh.header.segment);
    auto const place = static_cast<std::size_t>(at - segments.begin());
    if (at != segments.end() && at->header.segment == fresh.header.segment) {
        *at = std::move(fresh);
        forget_chains();
    } else {
        segments.insert(at, std::move(fresh));
    }
    return place;
}

Segment* ReplicaFiles::segment_with(SegmentId id) {
    Segment* const at = first_not_before(segments, id);
    return at != segments.end() && at->header.segment == id ? at : nullptr;
}

Segment* ReplicaFiles::segment_of(std::uint32_t inode) {
    // The file being written is nearly always the last one.
    if (!segments.empty() && segments.back().inode == inode) {
        return &segments.back();
    }
    for (auto known =
             std::make_reverse_iterator(ids_by_inode_.lower_bound({inode + 1, SegmentId{}}));
         known != ids_by_inode_.rend() && known->first == inode; ++known) {
        Segment* const segment = segment_with(known->second);
        if (segment != nullptr && segment->inode == inode) {
            return segment;
        }
    }
    return nullptr;
}

BaseFile* ReplicaFiles::base_of(std::uint32_t inode) {
    auto const base = std::find_if(bases.rbegin(), bases.rend(),
                                   [=](const BaseFile& each) { return each.inode == inode; });
    return base == bases.rend() ? nullptr : &*base;
}

void ReplicaFiles::write_base(std::uint32_t inode, ByteSpan data) {
    std::optional<BaseFile> parsed = BaseFile::parse(data);
    if (!parsed) {
        return;  // a partial write: nothing that a recovery could use
    }
    parsed->inode = inode;
    auto const at =
        std::lower_bound(bases.begin(), bases.end(), parsed->index,
                         [](const BaseFile& base, LogIndex index) { return base.index < index; });
    if (at != bases.end() && at->index == parsed->index) {
        *at = *parsed;  // the index of a file that a power loss took
    } else {
        bases.insert(at, *parsed);
    }
}

const BaseFile* ReplicaFiles::newest_base(bool durably) const {
    for (auto base = bases.rbegin(); base != bases.rend(); ++base) {
        if (durably ? base->linked_durably && base->content_durable : base->linked) {
            return &*base;
        }
    }
    return nullptr;
}

std::size_t ReplicaFiles::chain_start(LogIndex base, bool durably) const {
    SegmentId wanted;
    for (std::size_t i = segments.size(); i > 0; --i) {
        const Segment& segment = segments[i - 1];
        bool const newest = wanted == SegmentId{};
        if (!segment.usable(durably) || (!newest && segment.header.segment != wanted)) {
            continue;
        }
        if (segment.header.first_index <= base.next()) {
            return i - 1;
        }
        wanted = segment.header.previous;
        if (wanted == SegmentId{}) {
            break;
        }
    }
    return segments.size();
}

bool ReplicaFiles::truncates(std::size_t start, LogIndex index, bool durably) const {
    auto const removes = [&](const Frame& frame) {
        return frame.truncate && frame.index <= index && (frame.durable || !durably);
    };
    return std::any_of(segments.begin() + static_cast<std::ptrdiff_t>(start), segments.end(),
                       [&](const Segment& segment) {
                           return segment.usable(durably) &&
                                  std::ranges::any_of(segment.frames(), removes);
                       });
}

std::size_t ReplicaFiles::chain_behind(LogIndex base) const {
    bool has_named_successor = false;
    for (std::size_t i = segments.size(); i > 0; --i) {
        const Segment& segment = segments[i - 1];
        bool const is_named = segment.linked || segment.linked_durably;
        if (segment.header.previous == SegmentId{} && segment.header.first_index == base.next()) {
            // A crash may have ended an earlier installation, after which the old log continued.
            return is_named || !has_named_successor ? i - 1 : segments.size();
        }
        has_named_successor = has_named_successor || is_named;
    }
    return segments.size();
}

std::vector<const Segment*> ReplicaFiles::durable_chain() const {
    std::vector<const Segment*> chain;
    SegmentId wanted;
    for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
        if (!segment->usable(true) || (!chain.empty() && segment->header.segment != wanted)) {
            continue;
        }
        chain.push_back(&*segment);
        wanted = segment->header.previous;
        if (wanted == SegmentId{}) {
            break;
        }
    }
    std::reverse(chain.begin(), chain.end());
    return chain;
}

bool ReplicaFiles::unlink(Segment& segment, bool durably) {
    SegmentId& unlinked = chains_[durably ? 1 : 0].unlinked;
    unlinked = std::max(unlinked, segment.header.segment);
    return std::exchange(durably ? segment.linked_durably : segment.linked, false);
}

bool ReplicaFiles::pass_over(bool durably) {
    bool changed = false;
    std::optional<SegmentId> wanted;  // by the chain so far; the newest segment begins it
    std::optional<SegmentId> newest;
    // A segment is skipped until a sync makes its header durable, so the chain's end is unknown.
    bool awaits_header = false;
    for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
        bool& passed = durably ? segment->passed_over_durably : segment->passed_over;
        if (!(durably ? segment->linked_durably : segment->linked)) {
            continue;
        }
        if (durably && !segment->header_durable) {
            awaits_header = true;
            continue;
        }
        newest = newest.value_or(segment->header.segment);
        bool const in_chain = !wanted || *wanted == segment->header.segment;
        wanted = in_chain ? segment->header.previous : wanted;
        changed = changed || passed == in_chain;
        passed = !in_chain;
    }
    chains_[durably ? 1 : 0] = {awaits_header ? std::nullopt : newest, SegmentId{}};
    return changed;
}

bool ReplicaFiles::pass_over_after_link(const Segment& segment, bool durably) {
    auto& [end, unlinked] = chains_[durably ? 1 : 0];
    // Removing the oldest segments leaves the rest of the chain as it is.
    const Segment* const oldest =
        std::ranges::find(segments, true, durably ? &Segment::linked_durably : &Segment::linked);
    if (end == segment.header.previous && *end < segment.header.segment &&
        segment.usable(durably) && oldest->header.segment > unlinked) {
        end = segment.header.segment;
        return false;
    }
    return pass_over(durably);
}

}  // namespace brokersim
