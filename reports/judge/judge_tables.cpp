// Builds the judge's tables: pairs sends, lays out the slots, then enters drains, polls and acks in
// this order, because the drain may make a poll observation void, and both may make an ack void.
#include "reports/judge/judge_tables.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

/// Position of the later of two events, each of which may be none.
std::uint32_t latest(std::uint32_t left, std::uint32_t right) {
    if (left == none || right == none) {
        return left == none ? right : left;
    }
    return std::max(left, right);
}

}  // namespace

std::optional<Malformed> Tables::build() {
    if (auto flaw = pair_sends(history, pairing)) {
        return flaw;
    }
    keys.resize(history.names.key_count());
    extents_.resize(keys.size());
    if (auto flaw = scan_ops()) {
        return flaw;
    }
    bool const needs_roles = has_group_ops_ || history.config.unknown.rebalances == Choice::yes;
    if (auto flaw = needs_roles ? roster.build(history) : std::nullopt) {
        return flaw;
    }
    lay_out_slots();
    see_drains();
    see_polls();
    if (std::ranges::any_of(keys, [](const KeyTable& key) {
            return !key.drained() && key.ok_polled_max != absent;
        })) {
        find_passed();
    }
    see_messages();
    recount_early_reads();
    place_unseen();
    if (history.config.unknown.retries == Choice::yes) {
        find_last_sent();
    }
    if (history.config.compacted) {
        mark_removed();
    }
    if (!pairing.transactions.empty()) {
        see_transactions();
    }
    return std::nullopt;
}

void Tables::name_key(KeyId key) {
    if (key != no_key) {
        keys[key].named = true;
    }
}

void Tables::extend(KeyId key, std::int64_t offset) {
    extents_[key].widen(offset);
    ++extents_[key].count;
}

void Tables::extend_all(KeyId key, std::span<const std::int64_t> offsets) {
    for (std::int64_t const offset : offsets) {
        extend(key, offset);
    }
}

void Tables::scan_poll(const History::Op& op) {
    for (const History::StoredPart& part : history.parts(op)) {
        name_key(part.key);
        if (part.key == no_key || op.type == OpType::invoke) {
            continue;
        }
        for (const Record& record : history.records(part.records)) {
            extend(part.key, record.offset);
            is_polled_above_hw |= record.offset >= part.hw && part.hw != absent;
        }
        extend_all(part.key, history.offsets(part.corrupt));
        if (part.hw != absent) {
            records_with_hw += part.records.count;
        }
    }
}

void Tables::scan_group_op(const History::Op& op, std::uint32_t position) {
    has_group_ops_ |= op.kind != OpKind::assign || op.details != none;
    bool const lists_keys = op.kind == OpKind::assign || op.kind == OpKind::subscribe;
    if (lists_keys || op.kind == OpKind::reset || op.kind == OpKind::leave) {
        assigns.push_back(position);
    }
    if (lists_keys) {
        std::ranges::for_each(history.listed(op), [&](KeyId key) { name_key(key); });
    }
}

[[gnu::flatten]] std::optional<Malformed> Tables::scan_ops() {
    std::vector<std::uint32_t> open_polls(history.names.process_count(), none);
    std::span const ops{history.ops()};
    for (std::uint32_t position = 0; position < ops.size(); ++position) {
        const History::Op& op = ops[position];
        switch (op.kind) {
            case OpKind::send:
                for (const SendMop& mop : history.sends(op)) {
                    keys[mop.key].named = true;
                    if (mop.offset != absent && op.type == OpType::ok) {
                        extend(mop.key, mop.offset);
                    }
                }
                break;
            case OpKind::poll:
                scan_poll(op);
                if (op.type == OpType::invoke) {
                    open_polls[op.process] = position;
                } else {
                    std::uint32_t& open = open_polls[op.process];
                    polls.push_back(
                        {position, open == none ? position : open, op.reads_uncommitted});
                    open = none;
                }
                break;
            case OpKind::drain: {
                const History::StoredDrain& drain = history.drain_of(op);
                KeyTable& key = keys[op.key];
                if (key.drained()) {
                    return Malformed{position, "a key is drained twice"};
                }
                if (drain.start == absent || drain.hw == absent) {
                    return Malformed{position, "a drain needs a log start and a high watermark"};
                }
                key.named = true;
                key.drain_op = position;
                key.start = drain.start;
                key.hw = drain.hw;
                for (const Record& record : history.records(drain.records)) {
                    extend(op.key, record.offset);
                }
                extend_all(op.key, history.offsets(drain.control));
                extend_all(op.key, history.offsets(drain.corrupt));
                break;
            }
            case OpKind::assign:
            case OpKind::subscribe:
            case OpKind::join:
            case OpKind::leave:
            case OpKind::handle:
            case OpKind::commit:
            case OpKind::committed:
            case OpKind::reset:
            case OpKind::delete_group:
                scan_group_op(op, position);
                break;
            case OpKind::leader:
                name_key(op.key);
                (op.key == no_key ? last_leader_all_ : keys[op.key].last_leader) = position;
                break;
            case OpKind::crash:
                if (op.disk != Disk::kept || !history.config.leaders_recorded) {
                    last_crash_ = position;
                }
                break;
            case OpKind::budget_exceeded: {
                name_key(op.key);
                if (!history.excuses(op)) {
                    break;
                }
                bool const all = op.key == no_key;
                std::uint32_t& first = all ? first_budget_all_ : keys[op.key].first_budget;
                first = std::min(first, position);
                (all ? last_budget_all_ : keys[op.key].last_budget) = position;
                break;
            }
            case OpKind::hw:
            case OpKind::leo:
            case OpKind::replica:
            case OpKind::failed_drain:
                keys[op.key].named = true;
                break;
            case OpKind::deleted:
                keys[op.key].named = true;
                keys[op.key].deleted = std::min(keys[op.key].deleted, position);
                break;
            case OpKind::end:
                keys[op.key].named = true;
                ++ignored;
                break;
            case OpKind::ignored:
                ++ignored;
                break;
            case OpKind::restart:
            case OpKind::partition:
            case OpKind::heal:
            case OpKind::init_transactions:
            case OpKind::begin_transaction:
            case OpKind::commit_transaction:
            case OpKind::abort_transaction:
                break;
        }
    }
    for (KeyTable& key : keys) {
        key.first_budget = std::min(key.first_budget, first_budget_all_);
        key.last_budget = latest(key.last_budget, last_budget_all_);
        key.last_leader = latest(key.last_leader, last_leader_all_);
    }
    return std::nullopt;
}

void Tables::lay_out_slots() {
    bool any_sparse = false;
    for (KeyId id = 0; id < keys.size(); ++id) {
        const Extent& extent = extents_[id];
        if (extent.count == 0) {
            continue;
        }
        if (extent.is_dense()) {
            keys[id].base = extent.first;
            keys[id].slot_count = static_cast<std::uint32_t>(extent.width());
        } else {
            keys[id].sparse_first = 0;
            any_sparse = true;
        }
    }
    if (any_sparse) {
        gather_sparse();
    }
    for (KeyTable& key : keys) {
        key.first_slot = slot_total_;
        slot_total_ += key.slot_count;
    }
    sightings.assign(slot_total_, Sighting{});
    extents_ = {};
}

void Tables::gather_sparse() {
    std::vector<std::vector<std::int64_t>> offsets(keys.size());
    auto const gather = [&](KeyId key, std::int64_t offset) {
        if (keys[key].sparse_first != none) {
            offsets[key].push_back(offset);
        }
    };
    auto const gather_part = [&](KeyId key, History::Range records, History::Range list) {
        for (const Record& record : history.records(records)) {
            gather(key, record.offset);
        }
        for (std::int64_t const offset : history.offsets(list)) {
            gather(key, offset);
        }
    };
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const SendMop& mop : history.sends(op)) {
                if (mop.offset != absent) {
                    gather(mop.key, mop.offset);
                }
            }
        } else if (op.kind == OpKind::poll && op.type != OpType::invoke) {
            for (const History::StoredPart& part : history.parts(op)) {
                if (part.key != no_key) {
                    gather_part(part.key, part.records, part.corrupt);
                }
            }
        } else if (op.kind == OpKind::drain) {
            const History::StoredDrain& drain = history.drain_of(op);
            gather_part(op.key, drain.records, drain.control);
            gather_part(op.key, {}, drain.corrupt);
        }
    }
    for (KeyId id = 0; id < keys.size(); ++id) {
        if (keys[id].sparse_first == none) {
            continue;
        }
        std::sort(offsets[id].begin(), offsets[id].end());
        offsets[id].erase(std::unique(offsets[id].begin(), offsets[id].end()), offsets[id].end());
        keys[id].sparse_first = static_cast<std::uint32_t>(sparse_.size());
        keys[id].slot_count = static_cast<std::uint32_t>(offsets[id].size());
        sparse_.insert(sparse_.end(), offsets[id].begin(), offsets[id].end());
    }
}

std::uint32_t Tables::lower_sparse_slot(const KeyTable& key, std::int64_t offset) const {
    auto const begin = sparse_.begin() + key.sparse_first;
    auto const found = std::lower_bound(begin, begin + key.slot_count, offset);
    return key.first_slot + static_cast<std::uint32_t>(found - begin);
}

void Tables::mark_excused(Message& message) const {
    bool const realtime = history.config.realtime;
    const Send& send = pairing.sends[message.send];
    auto const after = [&](std::uint32_t event) {
        return event != none && (!realtime || send.invoked == none || event > send.invoked);
    };
    const KeyTable& key = keys[message.key];
    bool const lone_copy = send.acks == Acks::one;
    if (after(key.last_budget) || (lone_copy && (after(last_crash_) || after(key.last_leader)))) {
        message.flags |= message_flag::excused;
    }
}

std::uint32_t Tables::find(std::uint32_t slot, std::uint32_t message) const {
    std::uint32_t in_slot = sightings[slot].message == none ? none : slot;
    std::uint32_t of_message = pairing.messages[message].sightings;
    while (in_slot != none && of_message != none) {
        if (sightings[in_slot].message == message) {
            return in_slot;
        }
        if (slot_of_sighting(of_message) == slot) {
            return of_message;
        }
        in_slot = sightings[in_slot].next_in_slot;
        of_message = sightings[of_message].next_of_message;
    }
    return none;
}

void Tables::see(std::uint32_t slot, std::uint32_t message, std::uint8_t flags) {
    std::uint32_t index = slot;
    if (sightings[slot].message == none) {
        sightings[slot].message = message;
    } else if (sightings[slot].message != message) {
        index = find(slot, message);
        if (index == none) {
            index = static_cast<std::uint32_t>(sightings.size());
            sightings.push_back({.message = message, .next_in_slot = sightings[slot].next_in_slot});
            further_slots_.push_back(slot);
            sightings[slot].next_in_slot = index;
        }
    }
    Sighting& sighting = sightings[index];
    if (sighting.flags == 0) {
        sighting.next_of_message = pairing.messages[message].sightings;
        pairing.messages[message].sightings = index;
    }
    sighting.flags |= flags;
}

void Tables::mark_slots(const KeyTable& key, History::Range offsets, std::uint8_t flags) {
    for (std::int64_t const offset : history.offsets(offsets)) {
        sightings[lower_slot(key, offset)].slot_flags |= flags;
    }
}

[[gnu::flatten]] void Tables::see_drains() {
    for (KeyId id = 0; id < keys.size(); ++id) {
        const KeyTable& key = keys[id];
        if (!key.drained()) {
            continue;
        }
        const History::StoredDrain& drain = history.drain_of(history.ops()[key.drain_op]);
        for (const Record& record : history.records(drain.records)) {
            std::uint32_t message = pairing.find(id, record.value);
            if (message == none) {
                message = pairing.add_unsent(id, record.value);
            }
            see(lower_slot(key, record.offset), message, sighting::drained);
        }
        mark_slots(key, drain.control, sighting::slot_control);
        mark_slots(key, drain.corrupt, sighting::slot_corrupt | sighting::slot_drain_corrupt);
    }
}

bool Tables::is_void_after_budget(const KeyTable& key, const Message& message,
                                  std::int64_t offset) const {
    if (message.send == none || is_failed(message)) {
        return false;
    }
    auto const index = static_cast<std::uint32_t>(&message - pairing.messages.data());
    std::uint32_t const found = find(lower_slot(key, offset), index);
    return found == none || (sightings[found].flags & sighting::drained) == 0;
}

[[gnu::flatten]] void Tables::see_polls() {
    for (const CompletedPoll& poll : polls) {
        const History::Op& op = history.ops()[poll.op];
        for (const History::StoredPart& part : history.parts(op)) {
            if (part.key == no_key) {
                continue;
            }
            KeyTable& key = keys[part.key];
            for (const Record& record : history.records(part.records)) {
                std::uint32_t message = pairing.find(part.key, record.value);
                if (message == none) {
                    message = pairing.add_unsent(part.key, record.value);
                }
                Message& seen = pairing.messages[message];
                const Send* send = send_of(seen);
                if (send != nullptr && send->invoked != none && poll.op < send->invoked) {
                    seen.flags |= message_flag::read_early;
                }
                if (is_void(key, poll, seen, record.offset)) {
                    continue;
                }
                see(lower_slot(key, record.offset), message,
                    op.type == OpType::fail ? sighting::polled
                                            : sighting::polled | sighting::delivered);
                if (op.type == OpType::ok) {
                    key.ok_polled_max = std::max(key.ok_polled_max, record.offset);
                }
            }
            mark_slots(key, part.corrupt, sighting::slot_corrupt);
        }
    }
}

/// Enters the acks and classifies all messages. One pass suffices, since no message's result
/// depends on another's.
[[gnu::flatten]] void Tables::see_messages() {
    std::uint32_t index = 0;
    for (Message& message : pairing.messages) {
        if (is_acked(message)) {
            mark_excused(message);
            see_ack(index);
        }
        classify(message);
        if (is_ordinary(message)) {
            ++ordinary;
            ordinary_drained += key_of(message).drained() ? 1U : 0U;
        } else {
            unusual.emplace_back(message);
        }
        ++index;
    }
}

void Tables::see_ack(std::uint32_t index) {
    Message& message = pairing.messages[index];
    if (message.acked == absent) {
        return;
    }
    const KeyTable& key = key_of(message);
    std::uint32_t const slot = lower_slot(key, message.acked);
    if ((message.flags & message_flag::excused) != 0) {
        std::uint8_t const witness = key.drained() ? sighting::drained : sighting::observed;
        std::uint32_t const found = find(slot, index);
        if (found == none || (sightings[found].flags & witness) == 0) {
            message.flags |= message_flag::void_ack;
            return;
        }
    }
    see(slot, index, sighting::acked);
}

bool Tables::is_ordinary(const Message& message) const {
    const KeyTable& key = key_of(message);
    int const expected = message_flag::visible | (key.drained() ? message_flag::in_drain : 0);
    // A valid ack counts as a sighting of the message, so if there is only one sighting, it is at
    // the acknowledged offset.
    return (message.flags & ~message_flag::excused) == expected && is_acked(message) &&
           message.acked != absent && sightings[message.sightings].next_of_message == none &&
           key.deleted == none && !history.is_counted(message.value);
}

void Tables::classify(Message& message) {
    const KeyTable& key = key_of(message);
    bool const drained = key.drained();
    for (std::uint32_t index = message.sightings; index != none;
         index = sightings[index].next_of_message) {
        std::uint8_t const flags = sightings[index].flags;
        if ((flags & sighting::observed) == 0) {
            continue;
        }
        message.flags |= message_flag::visible;
        if ((flags & sighting::drained) != 0) {
            message.flags |= message_flag::in_drain;
        }
        if (drained && offset_of(key, slot_of_sighting(index)) < key.start) {
            message.flags |= message_flag::below_start;
        }
    }
    bool const visible = (message.flags & message_flag::visible) != 0;
    if (visible && (message.send == none || is_failed(message))) {
        message.flags |= message_flag::foreign;
    }
    if (!is_acked(message)) {
        return;
    }
    bool const known = message.acked != absent;
    // In a deleted topic, all records count as below the log start.
    bool const deleted = !drained && key.deleted != none;
    if (deleted || (drained && known && message.acked < key.start)) {
        message.flags |= message_flag::below_start;
    }
    bool missing = false;
    if (drained) {
        bool const could_be_below = !known && key.start > 0 && !visible;
        missing = (message.flags & (message_flag::in_drain | message_flag::below_start)) == 0 &&
                  !could_be_below;
    } else {
        missing = !visible && known && overtaken(key, message.acked);
    }
    if (missing) {
        message.flags |= message_flag::missing;
    }
}

std::vector<std::int64_t> Tables::visible_offsets(const Message& message) const {
    std::vector<std::int64_t> offsets;
    for_each_offset(message, sighting::observed,
                    [&](std::int64_t offset) { offsets.push_back(offset); });
    std::sort(offsets.begin(), offsets.end());
    return offsets;
}

KeyId Tables::smallest_sent_key(ValueId value) const {
    KeyId smallest = no_key;
    for (std::uint32_t index = pairing.message_of_value[value]; index != none;
         index = pairing.messages[index].next) {
        const Message& message = pairing.messages[index];
        if (message.send != none && (smallest == no_key || history.names.key_text(message.key) <
                                                               history.names.key_text(smallest))) {
            smallest = message.key;
        }
    }
    return smallest;
}

}  // namespace brokersim::reports
