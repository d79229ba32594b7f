// The encoding of sync notices, and the table of those received.
#include "broker_core/broker/sync_notice.h"

#include "broker_core/base/check.h"

namespace broker {

Bytes encode_sync_notice(ClusterId cluster, std::span<const OutOfSync> partitions) {
    Bytes datagram;
    append_le(datagram, cluster.value());
    append_le(datagram, no_partition.value());
    datagram.push_back(sync_notice);
    for (const OutOfSync& each : partitions) {
        CHECK(each.voters.size() <= UINT8_MAX);
        append_le(datagram, each.partition.value());
        append_le(datagram, each.term.value());
        append_le(datagram, each.number);
        append_le(datagram, static_cast<std::uint8_t>(each.voters.size()));
        for (BrokerId const voter : each.voters) {
            append_le(datagram, voter.value());
        }
    }
    return datagram;
}

Result<std::vector<OutOfSync>> decode_sync_notice(ByteSpan datagram) {
    ByteReader reader{datagram.subspan(datagram_header_bytes + 1)};
    std::vector<OutOfSync> partitions;
    while (reader.remaining() > 0 && reader.ok()) {
        OutOfSync& each = partitions.emplace_back();
        each.partition = PartitionId{reader.le<std::uint32_t>()};
        each.term = Term{reader.le<std::uint64_t>()};
        each.number = reader.le<std::uint64_t>();
        auto const count = reader.le<std::uint8_t>();
        for (std::uint8_t i = 0; i < count && reader.ok(); ++i) {
            each.voters.emplace_back(reader.le<std::uint32_t>());
        }
    }
    if (!reader.ok()) {
        return fail(ErrorCode::corrupt, "node: sync notice");
    }
    return partitions;
}

void SyncNotices::hear(Time now, Time until, const OutOfSync& notice) {
    auto const replaces = [&](const Heard& old) {
        return notice.term == old.notice.term ? notice.number >= old.notice.number
                                              : notice.term > old.notice.term || now >= old.until;
    };
    if (auto const at = heard_.find(notice.partition); at == heard_.end() || replaces(at->second)) {
        heard_.insert_or_assign(notice.partition, Heard{notice, until});
    }
}

const OutOfSync* SyncNotices::find(PartitionId partition, Time now) const {
    auto const at = heard_.find(partition);
    return at != heard_.end() && now < at->second.until ? &at->second.notice : nullptr;
}

}  // namespace broker
