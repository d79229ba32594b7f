// Rules 1 to 6, 9, 15, 22 and 23, and the notes: what happened to each message.
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <set>

namespace brokersim::reports {

namespace {

/// Applies the rules about single messages to one message.
class MessageCase {
public:
    MessageCase(const Tables& tables, Findings& findings, const Message& message)
        : tables_{tables},
          findings_{findings},
          message_{message},
          key_{tables.key_of(message)},
          send_{tables.send_of(message)} {}

    void decide() {
        if (tables_.is_acked(message_)) {
            lost_acked();
            acked_after_deletion();
            unseen_or_removed();
        }
        if (tables_.is_failed(message_)) {
            aborted_read();
        }
        if (message_.has(message_flag::visible)) {
            phantom_or_wrong_partition();
        }
        if (message_.has(message_flag::visible) && !message_.has(message_flag::foreign)) {
            duplicate();
            read_before_send();
            ack_offset_mismatch();
            read_then_lost();
        }
        recovered();
        lost_excused();
    }

private:
    /// Adds a finding with the message's key and value, and further fields.
    void report(Code code, std::initializer_list<Field> more = {}) {
        std::vector<Field> fields{findings_.key(message_.key),
                                  findings_.value("value", message_.value)};
        fields.insert(fields.end(), more);
        findings_.add(code, fields);
    }
    [[nodiscard]] Field acked_offset() const { return Findings::number("offset", message_.acked); }
    [[nodiscard]] Field first_read() const {
        return Findings::number("offset", tables_.min_offset(message_, sighting::observed));
    }
    /// Whether all reads and acks name the same offset, as for most messages.
    [[nodiscard]] bool has_one_offset() const {
        return tables_.sightings[message_.sightings].next_of_message == none;
    }

    /// Rule 1: an ACKED message is missing (J12), and either was read before or has no excuse (J6).
    void lost_acked() {
        findings_.look(Code::lost_acked);
        if (message_.has(message_flag::missing) && !Tables::may_be_lost(message_)) {
            report(Code::lost_acked, {acked_offset()});
        }
    }

    /// Rule 2: a message that is not foreign was read at more offsets than its attempts explain
    /// (J4). DUPLICATE_ALLOWED: it has several copies, and its attempts explain them all.
    void duplicate() {
        findings_.look(Code::duplicate);
        if (has_one_offset()) {
            return;
        }
        if (auto const offsets = tables_.visible_offsets(message_); offsets.size() > 1) {
            bool const is_explained = offsets.size() <= tables_.copies_allowed(message_);
            report(is_explained ? Code::duplicate_allowed : Code::duplicate,
                   {Findings::numbers("offsets", offsets)});
        }
    }

    /// Rule 3: a FAILED message was read.
    void aborted_read() {
        findings_.look(Code::aborted_read);
        if (message_.has(message_flag::foreign)) {
            report(Code::aborted_read, {first_read()});
        }
    }

    /// Rule 4: a value was read that was not sent to any key. Rule 5: it was sent only to others.
    void phantom_or_wrong_partition() {
        findings_.look(Code::phantom);
        findings_.look(Code::wrong_partition);
        if (send_ != nullptr) {
            return;
        }
        if (KeyId const sent = tables_.smallest_sent_key(message_.value); sent == no_key) {
            report(Code::phantom, {first_read()});
        } else {
            findings_.add(Code::wrong_partition,
                          {findings_.key(message_.key), findings_.key(sent, "sent_key"),
                           findings_.value("value", message_.value), first_read()});
        }
    }

    /// Rule 6: a poll returned a message, which is not foreign, before its send was invoked.
    void read_before_send() {
        if (!tables_.history.config.realtime) {
            return;
        }
        findings_.look(Code::read_before_send);
        if (message_.has(message_flag::read_early)) {
            report(Code::read_before_send, {first_read()});
        }
    }

    /// Rule 9: a message was read, but not at the offset that its ack names, and the ack is not
    /// void (J9). Applies only if a copy at that offset would have been seen: the message can have
    /// only one copy, or the drain covers the offset, or readers have overtaken it (J11).
    void ack_offset_mismatch() {
        std::int64_t const acked = message_.acked;
        if (!tables_.is_acked(message_) || acked == absent ||
            message_.has(message_flag::void_ack)) {
            return;
        }
        findings_.look(Code::ack_offset_mismatch);
        bool const must_show =
            send_->copies_max == 1 ||
            (key_.drained() ? acked >= key_.start && !tables_.history.config.compacted
                            : tables_.overtaken(key_, acked));
        if (!must_show || has_one_offset()) {
            return;
        }
        auto const found = tables_.visible_offsets(message_);
        if (!std::ranges::binary_search(found, acked)) {
            report(Code::ack_offset_mismatch,
                   {Findings::number("acked", acked), Findings::numbers("found", found)});
        }
    }

    /// Rule 15: the drain lacks a record that a poll returned at or above the log start, unless the
    /// record is void (J7) or foreign (J8). Another copy of the value in the drain makes up for it
    /// only if the log is compacted, or if another rule reports the case.
    void read_then_lost() {
        if (!key_.drained()) {
            return;
        }
        findings_.look(Code::read_then_lost);
        bool const is_kept = message_.has(message_flag::in_drain | message_flag::removed);
        if (is_kept && (tables_.history.config.compacted || has_one_offset())) {
            return;
        }
        std::vector<std::int64_t> const offsets = tables_.visible_offsets(message_);
        bool const has_other_copy = is_kept && !tables_.history.is_counted(message_.value);
        if (has_other_copy && offsets.size() > tables_.copies_allowed(message_)) {
            return;
        }
        std::set<std::int64_t> drained;
        tables_.for_each_offset(message_, sighting::drained,
                                [&](std::int64_t offset) { drained.insert(offset); });
        for (std::int64_t const offset : offsets) {
            if (offset >= key_.start && !drained.contains(offset) &&
                (!has_other_copy || tables_.is_undisputed(tables_.lower_slot(key_, offset)))) {
                report(Code::read_then_lost, {Findings::number("offset", offset)});
            }
        }
    }

    /// Rule 23: a message was ACKED with acks=all although its send was invoked after the key was
    /// deleted. Off for keys with a budget_exceeded, because a quorum that lost data may restore a
    /// topic.
    void acked_after_deletion() {
        if (key_.deleted == none || key_.first_budget != none) {
            return;
        }
        findings_.look(Code::acked_after_deletion);
        if (send_->acks == Acks::all && tables_.history.config.realtime && send_->invoked != none &&
            send_->invoked > key_.deleted) {
            report(Code::acked_after_deletion, {acked_offset()});
        }
    }

    /// RECOVERED: an INDETERMINATE message is in the drain or, if its key has no drain, was polled.
    void recovered() {
        if (send_ != nullptr && send_->status == Status::indeterminate &&
            tables_.is_found(message_)) {
            report(Code::recovered);
        }
    }

    /// LOST_EXCUSED: a message was never read, and its loss is legal. Either it is ACKED, missing
    /// and excused; or it was sent with acks=0 to a drained key, and compaction did not remove it.
    void lost_excused() {
        if ((message_.has(message_flag::missing) && Tables::may_be_lost(message_)) ||
            (send_ != nullptr && send_->handed && key_.drained() &&
             !message_.has(message_flag::visible | message_flag::removed))) {
            report(Code::lost_excused);
        }
    }

    /// REMOVED: compaction explains that the drain lacks an ACKED message (J14). UNSEEN: it was
    /// never read, but no reader covered the offsets where it could be.
    void unseen_or_removed() {
        bool const never_drained = !key_.drained() && key_.deleted == none;
        if (message_.has(message_flag::removed)) {
            report(Code::removed);
        } else if (!message_.has(message_flag::missing | message_flag::visible) &&
                   (never_drained ||
                    (tables_.is_unplaced(message_) && !message_.has(message_flag::below_start)))) {
            report(Code::unseen, {acked_offset()});
        }
    }

    const Tables& tables_;
    Findings& findings_;
    const Message& message_;
    const KeyTable& key_;
    const Send* send_;  // nullptr: it was only read
};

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

}  // namespace

void message_rules(const Tables& tables, Findings& findings) {
    for (Code const code : {Code::lost_acked, Code::duplicate, Code::phantom, Code::wrong_partition,
                            Code::ack_offset_mismatch}) {
        findings.look(code, tables.ordinary);
    }
    findings.look(Code::read_before_send, tables.history.config.realtime ? tables.ordinary : 0);
    findings.look(Code::read_then_lost, tables.ordinary_drained);
    for (const Message& message : tables.unusual) {
        MessageCase{tables, findings, message}.decide();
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

/// VACUOUS: no message was ACKED, and no poll or drain returned a record.
void vacuous(const Tables& tables, Findings& findings) {
    for (const Send& send : tables.pairing.sends) {
        if (send.status == Status::acked && send.message_count != 0) {
            return;
        }
    }
    const auto& ops = tables.history.ops();
    for (const CompletedPoll& poll : tables.polls) {
        for (const History::StoredPart& part : tables.history.parts(ops[poll.op])) {
            if (part.records.count != 0) {
                return;
            }
        }
    }
    for (const KeyTable& key : tables.keys) {
        if (key.drained() && tables.history.drain_of(ops[key.drain_op]).records.count != 0) {
            return;
        }
    }
    findings.add(Code::vacuous, {});
}

}  // namespace brokersim::reports
