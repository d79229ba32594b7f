// Encodes and decodes notices.
#include "broker_core/broker/notice.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <functional>

namespace broker {
namespace {

void append_brokers(Bytes& target, const std::vector<BrokerId>& brokers) {
    CHECK(brokers.size() <= UINT8_MAX);
    append_le(target, static_cast<std::uint8_t>(brokers.size()));
    for (BrokerId const broker : brokers) {
        append_le(target, broker.value());
    }
}

std::vector<BrokerId> read_brokers(ByteReader& reader) {
    std::vector<BrokerId> brokers;
    auto const count = reader.le<std::uint8_t>();
    for (std::uint8_t i = 0; i < count && reader.ok(); ++i) {
        brokers.emplace_back(reader.le<std::uint32_t>());
    }
    return brokers;
}

bool is_ascending(const std::vector<BrokerId>& brokers) {
    return std::ranges::adjacent_find(brokers, std::greater_equal{}) == brokers.end();
}

/// A body of entries that each begin with a partition. append_rest(datagram, entry) adds the rest.
template <class Entry, class AppendRest>
Bytes encode_entries(ClusterId cluster, NoticeKind kind, std::span<const Entry> entries,
                     AppendRest append_rest) {
    Bytes datagram = begin_notice(cluster, kind);
    for (const Entry& entry : entries) {
        append_le(datagram, entry.partition.value());
        append_rest(datagram, entry);
    }
    return datagram;
}

template <class Entry, class ReadRest>
Result<std::vector<Entry>> decode_entries(ByteSpan datagram, ReadRest read_rest) {
    ByteReader reader{body_of_notice(datagram)};
    std::vector<Entry> entries;
    while (reader.remaining() > 0 && reader.ok()) {
        Entry& entry = entries.emplace_back();
        entry.partition = PartitionId{reader.le<std::uint32_t>()};
        read_rest(reader, entry);
    }
    if (!reader.ok()) {
        return fail(ErrorCode::corrupt, "node: entries of a notice");
    }
    return entries;
}

}  // namespace

Bytes begin_notice(ClusterId cluster, NoticeKind kind) {
    Bytes datagram;
    append_le(datagram, cluster.value(), no_partition.value(), static_cast<std::uint8_t>(kind));
    return datagram;
}

Bytes encode_leader_notice(ClusterId cluster, std::span<const LedPartition> led) {
    return encode_entries(cluster, NoticeKind::leader, led, [](Bytes& target, const auto& entry) {
        append_le(target, entry.term.value());
        append_brokers(target, entry.voters);
    });
}

Result<std::vector<LedPartition>> decode_leader_notice(ByteSpan datagram) {
    return decode_entries<LedPartition>(datagram, [](ByteReader& reader, LedPartition& entry) {
        entry.term = Term{reader.le<std::uint64_t>()};
        entry.voters = read_brokers(reader);
    });
}

Bytes encode_sync_notice(ClusterId cluster, std::span<const OutOfSync> partitions) {
    return encode_entries(cluster, NoticeKind::sync, partitions,
                          [](Bytes& target, const auto& entry) {
                              append_le(target, entry.term.value(), entry.number);
                              append_brokers(target, entry.voters);
                          });
}

Result<std::vector<OutOfSync>> decode_sync_notice(ByteSpan datagram) {
    return decode_entries<OutOfSync>(datagram, [](ByteReader& reader, OutOfSync& entry) {
        entry.term = Term{reader.le<std::uint64_t>()};
        entry.number = reader.le<std::uint64_t>();
        entry.voters = read_brokers(reader);
    });
}

Bytes encode_disk_notice(ClusterId cluster, PresentDisk disk) {
    Bytes datagram = begin_notice(cluster, NoticeKind::disk);
    append_le(datagram, disk.uuid.value());
    if (disk.first_fresh != none_fresh) {
        append_le(datagram, disk.first_fresh.value());
    }
    return datagram;
}

Result<PresentDisk> decode_disk_notice(ByteSpan datagram) {
    ByteReader reader{body_of_notice(datagram)};
    PresentDisk disk{DiskUuid{reader.le<std::uint64_t>()}};
    if (reader.remaining() > 0) {
        disk.first_fresh = PartitionId{reader.le<std::uint32_t>()};
    }
    if (!reader.ok() || reader.remaining() > 0) {
        return fail(ErrorCode::corrupt, "node: disk notice");
    }
    return disk;
}

Bytes encode_reassignments(ClusterId cluster, std::span<const Reassignment> wishes) {
    return encode_entries(cluster, NoticeKind::reassignment, wishes,
                          [](Bytes& target, const auto& wish) {
                              append_le(target, wish.number);
                              append_brokers(target, wish.from);
                              append_brokers(target, wish.to);
                          });
}

Result<std::vector<Reassignment>> decode_reassignments(ByteSpan datagram) {
    return decode_entries<Reassignment>(datagram, [](ByteReader& reader, Reassignment& wish) {
        wish.number = reader.le<std::uint64_t>();
        wish.from = read_brokers(reader);
        wish.to = read_brokers(reader);
        if (!is_ascending(wish.from) || !is_ascending(wish.to) || wish.to.empty()) {
            reader.fail();
        }
    });
}

}  // namespace broker
