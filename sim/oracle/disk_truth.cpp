// What the disks report, file by file, becomes logs and hard states.
#include "sim/oracle/disk_truth.h"

#include "broker_core/wal/base_file.h"
#include "sim/oracle/disk/intact_bytes.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace brokersim {

namespace wal = broker::wal;

namespace {

/// What is known of the beginning of a file, now that this was written; empty if there is a gap.
[[gnu::noinline]] ByteSpan grow_head(broker::Bytes& head, std::uint64_t offset, ByteSpan data) {
    if (offset > head.size()) {
        return {};
    }
    head.resize(offset);
    broker::append(head, data);
    return head;
}

/// The file may be written in parts, and a failed sync may keep any of them.
[[gnu::noinline]] void write_slots(std::vector<broker::Bytes>& slots, std::uint64_t offset,
                                   ByteSpan data) {
    slots.resize(wal::hard_state_copies);
    for (std::size_t copy = 0; copy < slots.size(); ++copy) {
        std::uint64_t const at = copy * wal::hard_state_slot_stride;
        std::uint64_t const begin = std::max(at, offset);
        std::uint64_t const end = std::min(at + wal::hard_state_slot_bytes, offset + data.size());
        slots[copy].resize(wal::hard_state_slot_bytes);
        if (begin < end) {
            std::memcpy(slots[copy].data() + (begin - at), &data[begin - offset], end - begin);
        }
    }
}

/// An update counts once no copy has an older one: until then, damage to the others can take it.
std::optional<wal::HardStateSlot> oldest_slot(const std::vector<broker::Bytes>& slots) {
    std::optional<wal::HardStateSlot> oldest;
    for (const broker::Bytes& copy : slots) {
        if (oldest && std::memcmp(copy.data(), slots.front().data(), copy.size()) == 0) {
            continue;
        }
        std::optional<wal::HardStateSlot> const slot = intact_slot(copy);
        if (slot && (!oldest || slot->sequence < oldest->sequence)) {
            oldest = slot;
        }
    }
    return oldest;
}

}  // namespace

DiskTruth::DiskTruth(std::uint32_t nodes, std::uint32_t partitions, CommittedLinks committed,
                     broker::Durability durability)
    : committed_{std::move(committed)}, durability_{durability} {
    nodes_.resize(nodes);
    for (std::uint32_t partition = 0; partition < partitions; ++partition) {
        FoldedLog const empty = FoldedLog::original();
        for (Node& node : nodes_) {
            node.replicas.push_back(Replica{
                DiskLog{PartitionId{partition}, committed_, empty}, {}, {}, 0, {}, {}, {}, {}});
        }
    }
    for (std::uint32_t node = 1; node <= nodes; ++node) {
        identify(node, broker::DiskUuid{node});
    }
}

void DiskTruth::identify(std::uint32_t node, broker::DiskUuid disk) {
    losses_->replacing(node);
    Node& owner = nodes_[node - 1];
    for (Replica& replica : owner.replicas) {
        replica.former_terms[owner.disk] = std::exchange(replica.latest_term, Term{});
    }
    owner.disk = disk;
}

Term DiskTruth::term_of(const broker::Member& voter, PartitionId partition) const {
    const Replica& of = replica(voter.id.value(), partition);
    if (voter.disk == disk_of(voter.id.value())) {
        return of.latest_term;
    }
    auto const former = of.former_terms.find(voter.disk);
    return former == of.former_terms.end() ? of.latest_term : former->second;
}

void DiskTruth::file_created(std::uint32_t node, std::uint32_t inode, std::string_view name) {
    File& entry = file(node, inode);
    std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
    entry.known = parsed.has_value();
    if (!parsed) {
        return;
    }
    entry.partition = parsed->partition;
    entry.segment = parsed->segment;
    entry.is_base = parsed->base != LogIndex{};
    entry.is_state = parsed->segment == SegmentId{} && !entry.is_base;
}

[[gnu::flatten]] void DiskTruth::written(std::uint32_t node, std::uint32_t inode,
                                         std::uint64_t offset, ByteSpan data) {
    File& entry = file(node, inode);
    if (!entry.known || entry.is_state) {
        return;
    }
    DiskLog& log = replica(node, entry.partition).log;
    if (entry.is_base) {
        bool const whole = offset == 0 && BaseFile::parse(data);
        log.files().write_base(inode, whole ? data : grow_head(entry.head, offset, data));
        return;
    }
    if (Segment* const segment = log.files().segment_of(inode)) {
        segment->read(offset, data, false);
    } else {
        // It may take the id of a lost file, and so end what that one held.
        std::optional<FoldedLog> before;
        if (log.files().segment_with(entry.segment) != nullptr) {
            before = stored_log(node, entry.partition);
        }
        if (!entry.begin_segment(log, inode, offset, data)) {
            return;
        }
        if (before) {
            // A recovery may write this file before it stores its floor. So the entries count as
            // under repair at least until the next stored state, which tells whether they are.
            losses_->gave_up(node, entry.partition, *before, true);
            if (replica(node, entry.partition).hard_state.floor == Term{}) {
                losses_->gave_up(node, entry.partition, *before, false);
            }
        }
    }
    log.advance(false);
    losses_->log_advanced(node, entry.partition);
}

[[gnu::noinline]] bool DiskTruth::File::begin_segment(DiskLog& log, std::uint32_t inode,
                                                      std::uint64_t offset, ByteSpan data) {
    ByteSpan const start = offset == 0 ? data : grow_head(head, offset, data);
    std::optional<wal::SegmentHeader> const header = wal::decode_segment_header(start);
    // A partial first write leaves no header.
    if (!header) {
        // Only a write into the header can change that, and it replaces what follows. The rest
        // may be a whole segment of zeros.
        ByteSpan kept = offset == 0 ? data : head;
        kept = kept.first(std::min<std::size_t>(kept.size(), wal::segment_header_bytes));
        head = broker::Bytes(kept.begin(), kept.end());
        return false;
    }
    Segment fresh;
    fresh.header = *header;
    fresh.inode = inode;
    Segment& segment = log.insert(std::move(fresh));
    segment.read(0, start, false);
    head = broker::Bytes{};
    broker::Bytes const whole_durably = std::exchange(durable_head, {});
    segment.read(0, whole_durably, true);
    return true;
}

[[gnu::flatten]] void DiskTruth::durable(std::uint32_t node, std::uint32_t inode,
                                         std::uint64_t offset, ByteSpan data) {
    File& entry = file(node, inode);
    if (!entry.known) {
        return;
    }
    if (entry.is_state) {
        write_slots(entry.slots, offset, data);
        read_state(node, entry);
        return;
    }
    DiskLog& log = replica(node, entry.partition).log;
    if (entry.is_base) {
        if (BaseFile* const base = log.files().base_of(inode)) {
            base->content_durable = true;
        }
        return;
    }
    Segment* const segment = log.files().segment_of(inode);
    if (segment == nullptr) {
        (void)grow_head(entry.durable_head, offset, data);
        return;
    }
    segment->read(offset, data, true);
    log.advance(true);
    losses_->log_advanced(node, entry.partition);
}

[[gnu::noinline]] void DiskTruth::read_state(std::uint32_t node, const File& file) {
    if (!file.state_linked_durably) {
        return;
    }
    Replica& of = replica(node, file.partition);
    std::optional<wal::HardStateSlot> const slot = oldest_slot(file.slots);
    if (slot && slot->sequence > of.hard_state_sequence) {
        of.hard_state_sequence = slot->sequence;
        of.hard_state = slot->state;
        of.latest_term = std::max(of.latest_term, slot->state.term);
        of.log.files().synced = slot->synced;
    }
    losses_->state_stored(node, file.partition);
}

void DiskTruth::linked(std::uint32_t node, std::uint32_t inode, std::string_view name,
                       bool durably) {
    File& entry = file(node, inode);
    std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
    if (!entry.known || !parsed || parsed->kind == wal::ParsedName::Kind::temporary) {
        return;
    }
    DiskLog& log = replica(node, entry.partition).log;
    if (entry.is_state) {
        if (durably) {
            entry.state_linked_durably = true;
            read_state(node, entry);
        }
        return;
    }
    if (entry.is_base) {
        if (BaseFile* const base = log.files().base_of(inode)) {
            log.link(*base, durably);
        }
        return;
    }
    Segment* const segment = log.files().segment_of(inode);
    if (segment == nullptr || parsed->segment != segment->header.segment) {
        return;
    }
    if (Folds const stale = log.link(*segment, durably); stale.written || stale.durable) {
        refold_after_damage(node, entry.partition, stale);
        return;
    }
    log.advance(false);
    log.advance(true);
}

void DiskTruth::unlinked(std::uint32_t node, std::string_view name, bool durably) {
    std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
    if (!parsed) {
        return;
    }
    DiskLog& log = replica(node, parsed->partition).log;
    if (parsed->kind == wal::ParsedName::Kind::segment) {
        log.unlink_segment(parsed->segment, durably);
    } else if (parsed->kind == wal::ParsedName::Kind::base &&
               log.unlink_base(parsed->base, durably)) {
        refold_after_damage(node, parsed->partition);
    }
}

void DiskTruth::refold_after_damage(std::uint32_t node, PartitionId partition, Folds folds) {
    Replica& of = replica(node, partition);
    FoldedLog const before = stored_log(node, partition);
    of.log.refold(folds);
    losses_->gave_up(node, partition, before, of.hard_state.floor != Term{});
}

void DiskTruth::reverted(std::uint32_t node, std::uint32_t inode, ByteSpan content) {
    ++nodes_[node - 1].setbacks;
    File const entry = file(node, inode);
    if (!entry.known || entry.is_state || entry.is_base) {
        return;  // only what is durable is kept of those
    }
    losses_->reverting(node, Setback::failed_sync);
    DiskLog& log = replica(node, entry.partition).log;
    if (Segment* const segment = log.files().segment_of(inode)) {
        FoldedLog const before = stored_log(node, entry.partition);
        FoldedLog const written = log.written();
        log.revert(*segment, content);
        for (LogIndex i = written.last_index(); i > log.written().last_index(); i = i.previous()) {
            replica(node, entry.partition).unwritten.emplace(i, written.at(i)->chain);
        }
        losses_->reverted(node, entry.partition, before);
    }
}

void DiskTruth::spill(SpillFile& file) const {
    for (const Node& node : nodes_) {
        for (const Replica& replica : node.replicas) {
            replica.log.spill(file);
        }
    }
}

void DiskTruth::forget_unwritten(std::uint32_t node) {
    for (Replica& replica : nodes_[node - 1].replicas) {
        replica.unwritten.clear();
    }
}

void DiskTruth::power_lost(std::uint32_t node) {
    forget_unwritten(node);
    ++nodes_[node - 1].setbacks;
    losses_->reverting(node, Setback::power_loss);
    for (Replica& replica : nodes_[node - 1].replicas) {
        replica.before_loss = durability_ == broker::Durability::fsync ? replica.log.durable()
                                                                       : replica.log.written();
        replica.log.lose_power();
        replica.hard_state_sequence = 0;
        replica.state_before_loss = std::exchange(replica.hard_state, HardState{});
    }
    for (File& entry : nodes_[node - 1].files) {
        entry.state_linked_durably = false;
    }
}

void DiskTruth::survived(std::uint32_t node, std::uint32_t inode, std::string_view name,
                         const FileBytes& bytes) {
    File& entry = file(node, inode);
    std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
    if (!entry.known || !parsed || parsed->kind == wal::ParsedName::Kind::temporary) {
        return;
    }
    DiskLog& log = replica(node, entry.partition).log;
    // Of a segment only the header, since most of a segment may be zeros.
    bool const is_segment = !entry.is_state && !entry.is_base;
    broker::Bytes const head =
        bytes.part(0, is_segment ? std::min(bytes.size, wal::segment_header_bytes) : bytes.size);
    ByteSpan const content = head;
    if (entry.is_state) {
        entry.state_linked_durably = true;
        entry.slots.clear();
        write_slots(entry.slots, 0, content);
        if (Replica& of = replica(node, entry.partition); !oldest_slot(entry.slots)) {
            of.hard_state = of.state_before_loss;  // a broker must not go on with less
        }
        read_state(node, entry);
        return;
    }
    if (entry.is_base) {
        if (!wal::is_whole_base(content)) {
            return;  // a recovery cannot use one that lacks a sector
        }
        log.files().write_base(inode, content);
        if (BaseFile* const base = log.files().base_of(inode)) {
            base->linked = true;
            base->linked_durably = true;
            base->content_durable = true;
        }
        return;
    }
    Segment* segment = log.files().segment_of(inode);
    std::optional<wal::SegmentHeader> const header = wal::decode_segment_header(content);
    if (!header || header->segment != parsed->segment) {
        return;  // it was on its way to another name
    }
    if (segment == nullptr || segment->header.segment != header->segment) {
        Segment former;
        former.header = *header;
        former.inode = inode;
        segment = &log.insert(std::move(former));
    }
    segment->linked = true;
    segment->linked_durably = true;
    segment->survive(bytes);
}

void DiskTruth::survivors_told(std::uint32_t node) {
    std::vector<Replica>& replicas = nodes_[node - 1].replicas;
    for (std::uint32_t partition = 0; partition < replicas.size(); ++partition) {
        Replica& replica = replicas[partition];
        replica.log.recover();
        losses_->reverted(node, PartitionId{partition},
                          std::exchange(replica.before_loss, FoldedLog{}));
        losses_->log_advanced(node, PartitionId{partition});
    }
}

}  // namespace brokersim
