// Indexes the due offsets and the growing end of every key.
#include "reports/judge/readable_logs.h"

#include <algorithm>

namespace brokersim::reports {

ReadableLogs::ReadableLogs(const Tables& tables)
    : tables_{tables}, due_(tables.keys.size()), ends_(tables.keys.size()) {
    for (KeyId id = 0; id < tables.keys.size(); ++id) {
        const KeyTable& key = tables.keys[id];
        for (std::uint32_t slot = key.first_slot; slot < key.first_slot + key.slot_count; ++slot) {
            if (is_due(id, slot)) {
                due_[id].push_back(tables.offset_of(key, slot));
            }
        }
    }
    const History& history = tables.history;
    for (std::uint32_t position = 0; position < history.ops().size(); ++position) {
        const History::Op& op = history.ops()[position];
        if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const SendMop& mop : history.sends(op)) {
                ends_[mop.key].raise(position, mop.offset + 1);
            }
        } else if (op.kind == OpKind::poll && op.type == OpType::ok) {
            for (const History::StoredPart& part : history.parts(op)) {
                if (part.records.count != 0) {
                    ends_[part.key].raise(position,
                                          history.records(part.records).back().offset + 1);
                }
            }
        }
    }
}

std::uint32_t ReadableLogs::message_in(std::uint32_t slot) const {
    for (std::uint32_t index = slot; index != none; index = tables_.sightings[index].next_in_slot) {
        if ((tables_.sightings[index].flags & sighting::drained) != 0) {
            return tables_.sightings[index].message;
        }
    }
    return tables_.known(slot) ? tables_.sightings[slot].message : none;
}

std::uint32_t ReadableLogs::slot_of(KeyId id, const Record& record) const {
    const KeyTable& key = tables_.keys[id];
    std::uint32_t const slot = tables_.lower_slot(key, record.offset);
    if (slot == key.first_slot + key.slot_count || tables_.offset_of(key, slot) != record.offset ||
        message_in(slot) == none) {
        return none;
    }
    // Only a legal loss lets a log use an offset for a second record.
    const History& history = tables_.history;
    bool const is_replaced = key.first_budget != none &&
                             history.payload_of(tables_.pairing.messages[message_in(slot)].value) !=
                                 history.payload_of(record.value);
    return is_replaced ? none : slot;
}

bool ReadableLogs::may_be_gone(KeyId id, std::uint32_t slot) const {
    const KeyTable& key = tables_.keys[id];
    const Config& config = tables_.history.config;
    if (!key.drained()) {
        return key.deleted != none || config.retention || config.compacted;
    }
    std::uint16_t const flags = tables_.pairing.messages[message_in(slot)].flags;
    return tables_.offset_of(key, slot) < key.start ||
           (config.compacted && (flags & message_flag::in_drain) == 0);
}

bool ReadableLogs::is_due(KeyId key, std::uint32_t slot) const {
    std::uint32_t const index = message_in(slot);
    if (index == none || may_be_gone(key, slot)) {
        return false;
    }
    const Message& message = tables_.pairing.messages[index];
    return (message.flags & message_flag::missing) == 0 && !Tables::may_be_lost(message);
}

std::int64_t ReadableLogs::gap_start(KeyId key, std::int64_t offset) const {
    auto const next = std::ranges::lower_bound(due_[key], offset);
    return next == due_[key].begin() ? 0 : *std::prev(next) + 1;
}

std::int64_t ReadableLogs::end_before(KeyId key, std::uint32_t position) const {
    return std::max<std::int64_t>(ends_[key].before(position), 0);
}

}  // namespace brokersim::reports
