// Rules 1 to 6, 9, 15, 22 and 23: what happened to each message.
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <array>
#include <set>

namespace brokersim::reports {

namespace {

bool has(const Message& message, std::uint16_t flag) {
    return (message.flags & flag) != 0;
}

/// Fields key, value, and the least offset at which the value was read.
std::vector<Field> where_read(const Tables& tables, const Findings& findings,
                              const Message& message) {
    return {findings.key(message.key), findings.value("value", message.value),
            Findings::number("offset", tables.min_offset(message, sighting::observed))};
}

/// For a message that was not sent to this key: the smallest key to which its value was sent, if
/// any.
KeyId smallest_sent_key(const Tables& tables, const Message& message) {
    const Names& names = tables.history.names;
    KeyId smallest = no_key;
    std::uint32_t other = tables.pairing.message_of_value[message.value];
    for (; other != none; other = tables.pairing.messages[other].next) {
        const Message& candidate = tables.pairing.messages[other];
        if (candidate.send != none &&
            (smallest == no_key || names.key_text(candidate.key) < names.key_text(smallest))) {
            smallest = candidate.key;
        }
    }
    return smallest;
}

/// Whether exactly one value, and no control entry or corruption, was reported at this offset.
/// Rules 7 and 8 report all other offsets.
bool is_undisputed(const Tables& tables, const KeyTable& key, std::int64_t offset) {
    std::uint32_t const slot = tables.lower_slot(key, offset);
    const Sighting& only = tables.sightings[slot];
    return only.next_in_slot == none && only.slot_flags == 0;
}

}  // namespace

/// Rule 1: an ACKED message is missing (J12), and either was read before or has no excuse (J6).
void lost_acked(const Tables& tables, Findings& findings) {
    findings.look(Code::lost_acked, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!tables.is_acked(message)) {
            continue;
        }
        findings.look(Code::lost_acked);
        if (has(message, message_flag::missing) && !Tables::may_be_lost(message)) {
            findings.add(Code::lost_acked,
                         {findings.key(message.key), findings.value("value", message.value),
                          Findings::number("offset", message.acked)});
        }
    }
}

/// Rule 2: a message that is not foreign was read at more offsets than its attempts explain (J4).
void duplicate(const Tables& tables, Findings& findings) {
    findings.look(Code::duplicate, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!has(message, message_flag::visible) || has(message, message_flag::foreign)) {
            continue;
        }
        findings.look(Code::duplicate);
        if (tables.sightings[message.sightings].next_of_message == none) {
            continue;
        }
        auto const offsets = tables.visible_offsets(message);
        if (offsets.size() > tables.copies_allowed(message)) {
            findings.add(Code::duplicate,
                         {findings.key(message.key), findings.value("value", message.value),
                          Findings::numbers("offsets", offsets)});
        }
    }
}

/// Rule 3: a FAILED message was read.
void aborted_read(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        if (!tables.is_failed(message)) {
            continue;
        }
        findings.look(Code::aborted_read);
        if (has(message, message_flag::foreign)) {
            findings.add(Code::aborted_read, where_read(tables, findings, message));
        }
    }
}

/// Rule 4: a value was read that was not sent to any key.
void phantom(const Tables& tables, Findings& findings) {
    findings.look(Code::phantom, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!has(message, message_flag::visible)) {
            continue;
        }
        findings.look(Code::phantom);
        if (message.send == none && smallest_sent_key(tables, message) == no_key) {
            findings.add(Code::phantom, where_read(tables, findings, message));
        }
    }
}

/// Rule 5: a value was read from one key, but sent only to other keys.
void wrong_partition(const Tables& tables, Findings& findings) {
    findings.look(Code::wrong_partition, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!has(message, message_flag::visible)) {
            continue;
        }
        findings.look(Code::wrong_partition);
        if (message.send != none) {
            continue;
        }
        KeyId const sent = smallest_sent_key(tables, message);
        if (sent != no_key) {
            auto fields = where_read(tables, findings, message);
            fields.insert(fields.begin() + 1, findings.sent_key(sent));
            findings.add(Code::wrong_partition, fields);
        }
    }
}

/// Rule 6: a poll returned a message, which is not foreign, before its send was invoked.
void read_before_send(const Tables& tables, Findings& findings) {
    if (!tables.history.config.realtime) {
        return;
    }
    findings.look(Code::read_before_send, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!has(message, message_flag::visible) || has(message, message_flag::foreign)) {
            continue;
        }
        findings.look(Code::read_before_send);
        if (has(message, message_flag::read_early)) {
            findings.add(Code::read_before_send, where_read(tables, findings, message));
        }
    }
}

/// Rule 9: a message was read, but not at the offset that its ack names, and the ack is not void
/// (J9). Applies only if a copy at that offset would have been seen: the message can have only one
/// copy, or the drain covers the offset, or readers have overtaken it (J11).
void ack_offset_mismatch(const Tables& tables, Findings& findings) {
    findings.look(Code::ack_offset_mismatch, tables.ordinary);
    for (const Message& message : tables.unusual) {
        if (!has(message, message_flag::visible) || !tables.is_acked(message) ||
            message.acked == absent || has(message, message_flag::void_ack)) {
            continue;
        }
        findings.look(Code::ack_offset_mismatch);
        const KeyTable& key = tables.key_of(message);
        bool const must_show =
            tables.send_of(message)->copies_max == 1 ||
            (key.drained() ? message.acked >= key.start && !tables.history.config.compacted
                           : tables.overtaken(key, message.acked));
        // Fast path: most messages were seen only at their acknowledged offset.
        const Sighting& newest = tables.sightings[message.sightings];
        bool const plain = newest.next_of_message == none;
        if (!must_show || plain) {
            continue;
        }
        auto const found = tables.visible_offsets(message);
        if (!std::binary_search(found.begin(), found.end(), message.acked)) {
            findings.add(
                Code::ack_offset_mismatch,
                {findings.key(message.key), findings.value("value", message.value),
                 Findings::number("acked", message.acked), Findings::numbers("found", found)});
        }
    }
}

/// Rule 15: the drain lacks a record that a poll returned at or above the log start, unless the
/// record is void (J7) or foreign (J8). Another copy of the value in the drain makes up for it only
/// if the log is compacted, or if another rule reports the case.
void read_then_lost(const Tables& tables, Findings& findings) {
    findings.look(Code::read_then_lost, tables.ordinary_drained);
    for (const Message& message : tables.unusual) {
        const KeyTable& key = tables.key_of(message);
        if (!key.drained() || !has(message, message_flag::visible) ||
            has(message, message_flag::foreign)) {
            continue;
        }
        findings.look(Code::read_then_lost);
        bool const is_kept = has(message, message_flag::in_drain | message_flag::removed);
        if (is_kept && (tables.history.config.compacted ||
                        tables.sightings[message.sightings].next_of_message == none)) {
            continue;
        }
        std::vector<std::int64_t> const offsets = tables.visible_offsets(message);
        bool const has_other_copy = is_kept && !tables.history.is_counted(message.value);
        if (has_other_copy && offsets.size() > tables.copies_allowed(message)) {
            continue;
        }
        std::set<std::int64_t> drained;
        tables.for_each_offset(message, sighting::drained,
                               [&](std::int64_t offset) { drained.insert(offset); });
        for (std::int64_t const offset : offsets) {
            if (offset >= key.start && !drained.contains(offset) &&
                (!has_other_copy || is_undisputed(tables, key, offset))) {
                findings.add(Code::read_then_lost,
                             {findings.key(message.key), findings.value("value", message.value),
                              Findings::number("offset", offset)});
            }
        }
    }
}

namespace {

/// Rule 22 for one batch. The first member that was read fixes the expected offsets of all others.
void judge_batch(const Tables& tables, const Send& send, Findings& findings) {
    std::span const members{&tables.pairing.messages[send.first_message], send.message_count};
    auto const elsewhere = [&](const Message& member) { return member.key != members[0].key; };
    if (std::any_of(members.begin(), members.end(), elsewhere)) {
        return;  // not a batch: the completion lists messages of several keys
    }
    if (std::ranges::any_of(members, [&](const Message& member) {
            return tables.history.is_counted(member.value);
        })) {
        return;
    }
    const KeyTable& key = tables.key_of(members[0]);
    std::uint8_t const base = key.drained() ? sighting::drained : sighting::polled;
    auto const is_present = [&](const Message& member) {
        return tables.min_offset(member, base) != absent;
    };
    auto const first = std::find_if(members.begin(), members.end(), is_present);
    if (first == members.end()) {
        return;
    }
    findings.look(Code::torn_batch);
    if (members.size() == 1) {
        return;  // a single record cannot be torn
    }
    // Without a drain the log start is unknown, and a reader may have read the end of one copy and
    // then the start of another one.
    auto const seen_at = [&](const Message& member, std::int64_t offset) {
        if (key.drained()) {
            return false;
        }
        std::vector<std::int64_t> const seen = tables.visible_offsets(member);
        return std::binary_search(seen.begin(), seen.end(), offset);
    };
    std::int64_t const origin = tables.min_offset(*first, base) - (first - members.begin());
    std::vector<ValueId> present;
    std::vector<ValueId> missing;
    bool displaced = false;
    std::int64_t expected = origin;
    for (const Message& member : members) {
        std::int64_t const found = tables.min_offset(member, base);
        if (found != absent) {
            present.push_back(member.value);
            // The log start may have removed the first part of a copy; the remaining records do not
            // count as displaced.
            bool const cut = key.drained() && found - (&member - members.data()) < key.start;
            displaced = displaced || (found != expected && !cut && !seen_at(member, expected));
        } else if (key.drained() ? expected >= key.start : tables.overtaken(key, expected)) {
            missing.push_back(member.value);
        }
        ++expected;
    }
    if (displaced || !missing.empty()) {
        findings.add(Code::torn_batch,
                     {findings.key(members[0].key), findings.values("present", present),
                      findings.values("missing", missing)});
    }
}

/// Whether the send began after the topic of `key` was deleted.
bool sent_after_deletion(const Tables& tables, const Send& send, const KeyTable& key) {
    return tables.history.config.realtime && send.invoked != none && send.invoked > key.deleted;
}

}  // namespace

/// Rule 23: a message was ACKED with acks=all although its send was invoked after the key was
/// deleted. Off for keys with a budget_exceeded, because a quorum that lost data may restore a
/// topic.
void acked_after_deletion(const Tables& tables, Findings& findings) {
    for (const Message& message : tables.unusual) {
        const KeyTable& key = tables.key_of(message);
        if (key.deleted == none || key.first_budget != none || !tables.is_acked(message)) {
            continue;
        }
        findings.look(Code::acked_after_deletion);
        const Send& send = *tables.send_of(message);
        if (send.acks == Acks::all && sent_after_deletion(tables, send, key)) {
            findings.add(Code::acked_after_deletion,
                         {findings.key(message.key), findings.value("value", message.value),
                          Findings::number("offset", message.acked)});
        }
    }
}

/// Rule 22: a batch, not FAILED, with a missing or displaced record. Ignores displacement in a copy
/// that the log start has cut. Off for compacted logs, where batches lose records.
void torn_batch(const Tables& tables, Findings& findings) {
    if (tables.history.config.compacted) {
        return;
    }
    for (const Send& send : tables.pairing.sends) {
        if (send.batch && send.status != Status::failed && send.message_count != 0) {
            judge_batch(tables, send, findings);
        }
    }
}

}  // namespace brokersim::reports
