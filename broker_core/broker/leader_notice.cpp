// The encoding of leader notices, and the table of those received.
#include "broker_core/broker/leader_notice.h"

#include "broker_core/base/check.h"

namespace broker {

Bytes encode_leader_notice(ClusterId cluster, std::span<const LedPartition> led) {
    Bytes datagram;
    append_le(datagram, cluster.value());
    append_le(datagram, no_partition.value());
    datagram.push_back(leader_notice);
    for (const LedPartition& each : led) {
        CHECK(each.voters.size() <= UINT8_MAX);
        append_le(datagram, each.partition.value());
        append_le(datagram, each.term.value());
        append_le(datagram, static_cast<std::uint8_t>(each.voters.size()));
        for (BrokerId const voter : each.voters) {
            append_le(datagram, voter.value());
        }
    }
    return datagram;
}

Result<std::vector<LedPartition>> decode_leader_notice(ByteSpan datagram) {
    ByteReader reader{datagram.subspan(datagram_header_bytes + 1)};
    std::vector<LedPartition> led;
    while (reader.remaining() > 0 && reader.ok()) {
        LedPartition& each = led.emplace_back();
        each.partition = PartitionId{reader.le<std::uint32_t>()};
        each.term = Term{reader.le<std::uint64_t>()};
        auto const count = reader.le<std::uint8_t>();
        for (std::uint8_t i = 0; i < count && reader.ok(); ++i) {
            each.voters.emplace_back(reader.le<std::uint32_t>());
        }
    }
    if (!reader.ok()) {
        return fail(ErrorCode::corrupt, "node: leader notice");
    }
    return led;
}

void HeardLeaders::hear(Time now, Time until, BrokerId leader, const LedPartition& led,
                        LogIndex log_end) {
    const Heard* const before = find(led.partition, now);
    if (before == nullptr || led.term >= before->term) {
        heard_.insert_or_assign(led.partition, Heard{leader, led.term, led.voters, until, log_end});
    }
}

const HeardLeaders::Heard* HeardLeaders::find(PartitionId partition, Time now) const {
    const Heard* const heard = last(partition);
    return heard != nullptr && now < heard->until ? heard : nullptr;
}

const HeardLeaders::Heard* HeardLeaders::last(PartitionId partition) const {
    auto const at = heard_.find(partition);
    return at == heard_.end() ? nullptr : &at->second;
}

}  // namespace broker
