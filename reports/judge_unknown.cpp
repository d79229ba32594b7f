// What a history with missing knowledge changes: copies by uncounted retries, records
// that compaction removed, and consumers that a rebalance moved.
#include "reports/judge_tables.h"

#include <algorithm>
#include <map>

namespace brokersim::reports {

namespace {

/// Messages that compaction replaces by each other: one partition, one key of the record.
struct Replacements {
    std::int64_t newest = absent;  // the highest offset that is known
    std::uint32_t unplaced = 0;    // messages whose offset is not known: any may be the newest
};

}  // namespace

void Tables::find_last_sent() {
    if (!history.config.realtime) {
        return;
    }
    last_sent_.resize(slot_total_);
    for (const KeyTable& key : keys) {
        std::uint32_t latest = 0;
        // After a legal loss, offsets are used again: their order proves nothing.
        std::uint32_t const count = key.first_budget == none ? key.slot_count : 0;
        for (std::uint32_t slot = key.first_slot; slot < key.first_slot + count; ++slot) {
            last_sent_[slot] = latest;
            std::uint32_t index = sightings[slot].message == none ? none : slot;
            for (; index != none; index = sightings[index].next_in_slot) {
                const Message& message = pairing.messages[sightings[index].message];
                const Send* const send = send_of(message);
                if (send != nullptr && send->invoked != none &&
                    !history.is_counted(message.value)) {
                    latest = std::max(latest, send->invoked);
                }
            }
        }
    }
}

std::uint32_t Tables::copies_allowed(const Message& message) const {
    const Send& send = *send_of(message);
    if (send.copies_max != unlimited) {
        return send.copies_max;
    }
    std::uint32_t explained = 0;
    for (std::uint32_t index = message.sightings; index != none;
         index = sightings[index].next_of_message) {
        bool const late = !last_sent_.empty() && send.status == Status::acked &&
                          !history.is_counted(message.value) &&
                          last_sent_[slot_of_sighting(index)] > send.completed;
        bool const observed = (sightings[index].flags & sighting::observed) != 0;
        explained += observed && !late ? 1U : 0U;
    }
    return std::max(explained, 1U);
}

TextId Tables::record_key_of(const Message& message) const {
    const Send& send = *send_of(message);
    std::uint32_t const place =
        static_cast<std::uint32_t>(&message - pairing.messages.data()) - send.first_message;
    for (std::uint32_t const position : {send.completed, send.invoked}) {
        if (position == none) {
            continue;
        }
        const History::Op& op = history.ops()[position];
        auto const mops = history.sends(op);
        if (place < mops.size() && mops[place].value == message.value &&
            history.record_key(op, place) != History::no_record_key) {
            return history.record_key(op, place);
        }
    }
    return History::no_record_key;
}

/// J14. The newest record of a key is never removed, unless it is a deletion. Without the key of
/// the record, only the newest record of the whole partition is known to stay.
void Tables::mark_removed() {
    std::map<std::pair<KeyId, TextId>, Replacements> groups;
    std::vector<std::int64_t> last_in_drain(keys.size(), absent);
    auto const place_of = [this](const Message& message) {
        return message.acked != absent ? message.acked : low(message);
    };
    for (const Message& message : pairing.messages) {
        for (std::uint32_t index = message.sightings; index != none;
             index = sightings[index].next_of_message) {
            if ((sightings[index].flags & sighting::drained) != 0) {
                last_in_drain[message.key] =
                    std::max(last_in_drain[message.key], offset_of_sighting(index));
            }
        }
        if (message.send == none || is_failed(message)) {
            continue;
        }
        Replacements& group = groups[{message.key, record_key_of(message)}];
        group.newest = std::max(group.newest, place_of(message));
        group.unplaced += place_of(message) == absent ? 1U : 0U;
    }
    for (Message& message : pairing.messages) {
        if (message.send == none || is_failed(message) || !key_of(message).drained() ||
            (message.flags & (message_flag::in_drain | message_flag::below_start)) != 0) {
            continue;
        }
        TextId const record_key = record_key_of(message);
        const Replacements& group = groups[{message.key, record_key}];
        std::int64_t const place = place_of(message);
        bool const replaced = place == absent ? group.newest != absent || group.unplaced > 1
                                              : group.newest > place || group.unplaced > 0;
        bool const followed =
            last_in_drain[message.key] != absent && last_in_drain[message.key] > place;
        bool const deletion = history.names.value_text(message.value).starts_with(deletion_value);
        if (deletion || (record_key == History::no_record_key ? followed : replaced)) {
            message.flags &= static_cast<std::uint16_t>(~message_flag::missing);
            message.flags |= message_flag::removed;
        }
    }
}

void Tables::find_jumps() {
    jumps_.resize(keys.size());
    std::map<std::pair<ProcessId, KeyId>, std::int64_t> positions;
    auto const on_assign = [&](std::uint32_t position) {
        const History::Op& op = history.ops()[position];
        auto const kept = history.listed(op);
        std::erase_if(positions, [&](const auto& entry) {
            return entry.first.first == op.process &&
                   (op.seek ||
                    std::find(kept.begin(), kept.end(), entry.first.second) == kept.end());
        });
    };
    auto const on_poll = [&](const CompletedPoll& poll) {
        const History::Op& op = history.ops()[poll.op];
        if (op.type != OpType::ok) {
            return;
        }
        for (const History::StoredPart& part : history.parts(op)) {
            // An empty part has no key, and no records.
            for (const Record& record : history.records(part.records)) {
                auto const [at, first] =
                    positions.try_emplace({op.process, part.key}, record.offset);
                if (!first && record.offset > at->second + 1) {
                    jumps_[part.key].push_back({at->second, record.offset});
                }
                at->second = record.offset;
            }
        }
    };
    each_consumer_op(on_poll, on_assign);
    for (auto& jumps : jumps_) {
        std::sort(jumps.begin(), jumps.end());
        std::int64_t reached = absent;
        for (auto& [before, behind] : jumps) {
            reached = std::max(reached, behind);
            behind = reached;
        }
    }
}

bool Tables::jumped_over(const KeyTable& key, std::int64_t offset) const {
    // Of the jumps that begin before the offset, the last one has the farthest end of all of them.
    const auto& jumps = jumps_[static_cast<std::size_t>(&key - keys.data())];
    auto const behind = std::lower_bound(jumps.begin(), jumps.end(), offset,
                                         [](const std::pair<std::int64_t, std::int64_t>& jump,
                                            std::int64_t wanted) { return jump.first < wanted; });
    return behind != jumps.begin() && (behind - 1)->second > offset;
}

}  // namespace brokersim::reports
