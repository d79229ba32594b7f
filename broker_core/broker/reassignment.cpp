// The encoding of reassignments, and the table of those that were asked for.
#include "broker_core/broker/reassignment.h"

#include "broker_core/base/check.h"

#include <algorithm>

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
    bool const ascending =
        std::adjacent_find(brokers.begin(), brokers.end(),
                           [](BrokerId a, BrokerId b) { return a >= b; }) == brokers.end();
    if (!ascending) {
        reader.fail();
    }
    return brokers;
}

}  // namespace

Bytes encode_reassignments(ClusterId cluster, std::span<const Reassignment> wishes) {
    Bytes datagram;
    append_le(datagram, cluster.value());
    append_le(datagram, no_partition.value());
    datagram.push_back(reassignment_notice);
    for (const Reassignment& wish : wishes) {
        append_le(datagram, wish.partition.value());
        append_le(datagram, wish.number);
        append_brokers(datagram, wish.from);
        append_brokers(datagram, wish.to);
    }
    return datagram;
}

Result<std::vector<Reassignment>> decode_reassignments(ByteSpan datagram) {
    ByteReader reader{datagram.subspan(datagram_header_bytes + 1)};
    std::vector<Reassignment> wishes;
    while (reader.remaining() > 0 && reader.ok()) {
        Reassignment& wish = wishes.emplace_back();
        wish.partition = PartitionId{reader.le<std::uint32_t>()};
        wish.number = reader.le<std::uint64_t>();
        wish.from = read_brokers(reader);
        wish.to = read_brokers(reader);
        if (wish.to.empty()) {
            reader.fail();
        }
    }
    if (!reader.ok()) {
        return fail(ErrorCode::corrupt, "node: reassignments");
    }
    return wishes;
}

void Reassignments::ask(Reassignment wish, Time until) {
    if (auto const at = known_.find(wish.partition); at != known_.end()) {
        // The clock of another broker may be ahead of this one.
        wish.number = std::max(wish.number, at->second.wish.number + 1);
    }
    store(std::move(wish), until).own = true;
}

Reassignments::Heard Reassignments::hear(const Reassignment& wish, Time until) {
    auto const at = known_.find(wish.partition);
    if (at != known_.end() && at->second.wish == wish) {
        at->second.until = std::max(at->second.until, until);
        return Heard::known;
    }
    if (at != known_.end() && at->second.wish.is_newer_than(wish)) {
        return Heard::outdated;
    }
    store(wish, until);
    return Heard::news;
}

Reassignments::Known& Reassignments::store(Reassignment wish, Time until) {
    Known& known = known_[wish.partition];
    known = Known{std::move(wish), until, false, until, std::move(known.wish)};
    return known;
}

void Reassignments::Known::rebase(const std::vector<BrokerId>& voters) {
    if (wish.from != voters && wish.to != voters &&
        (replaced.from == voters || replaced.to == voters)) {
        replaced = wish;
        wish.from = voters;
        ++wish.number;
    }
}

const Reassignment* Reassignments::find(PartitionId partition) const {
    auto const at = known_.find(partition);
    return at == known_.end() ? nullptr : &at->second.wish;
}

}  // namespace broker
