// Decides which messages are absent from the drain because compaction may have removed them (J14).
#include "reports/judge/judge_tables.h"
#include "reports/judge/matching.h"

#include <algorithm>
#include <limits>
#include <map>

namespace brokersim::reports {

namespace {

/// The highest offset and the latest op position that a set of records may have.
struct Reach {
    std::int64_t offset = absent;  // absent: there are no such records
    std::uint32_t position = 0;

    void widen(const Reach& other) {
        offset = std::max(offset, other.offset);
        position = std::max(position, other.position);
    }
};

/// The surviving candidates for having replaced an older record with the same record key. No other
/// record matters, since one of these has in turn replaced it.
struct Replacements {
    Reach drained;
    Reach open;       // acked after the drain, so they may lie beyond its end
    Reach deletions;  // tombstones, which compaction also removes

    void widen(const Replacements& other) {
        drained.widen(other.drained);
        open.widen(other.open);
        deletions.widen(other.deletions);
    }
};

/// The drained records of a payload that several messages share. Which message each record belongs
/// to, and so its record key, can only be guessed (J15).
struct GuessedRecords {
    std::uint64_t count = 0;
    std::int64_t last = absent;
    Matching::SupplyId supply = 0;
};

class Compaction {
public:
    explicit Compaction(Tables& tables) : tables_{tables}, of_partition_(tables.keys.size()) {}

    void mark_removed() {
        for (const KeyTable& key : tables_.keys) {
            last_gap_.push_back(last_gap_in(key));
        }
        for (const Message& message : tables_.pairing.messages) {
            add_replacement(message);
        }
        for (Message& message : tables_.pairing.messages) {
            if (message.send != none && !tables_.is_failed(message) &&
                tables_.key_of(message).drained() && !has_expired(message)) {
                classify(message);
            }
        }
        share_guessed_records();
    }

private:
    using RecordKey = std::pair<KeyId, TextId>;

    static void remove(Message& message) {
        message.flags &= static_cast<std::uint16_t>(~message_flag::missing);
        message.flags |= message_flag::removed;
    }

    /// The last offset from which compaction may have removed a deletion.
    [[nodiscard]] std::int64_t last_gap_in(const KeyTable& key) const {
        std::int64_t offset = key.hw - 1;
        for (std::uint32_t end = tables_.lower_slot(key, key.hw);
             end > key.first_slot && tables_.offset_of(key, end - 1) == offset; --end, --offset) {
            const Sighting& seen = tables_.sightings[end - 1];
            if (seen.message == none || ((seen.flags & sighting::drained) == 0 &&
                                         is_deletion(tables_.pairing.messages[seen.message]))) {
                break;
            }
        }
        return offset;
    }

    void add_replacement(const Message& message) {
        const Send* const send = tables_.send_of(message);
        bool const is_single = send != nullptr && send->copies_max == 1;
        std::uint32_t const position =
            is_single && tables_.is_acked(message) ? send->completed : none;
        RecordKey const key = record_key_of(message);
        ValueId const payload = tables_.history.payload_of(message.value);
        Replacements own;
        tables_.for_each_offset(message, sighting::drained, [&](std::int64_t offset) {
            if (is_counted(message) && offset != message.acked) {
                GuessedRecords& records = guessed_[{message.key, payload}];
                ++records.count;
                records.last = std::max(records.last, offset);
                of_partition_[message.key].drained.widen({offset, none});
            } else {
                own.drained.widen({offset, position});
            }
        });
        if (send != nullptr && !tables_.is_failed(message)) {
            std::int64_t last =
                is_single && !is_counted(message) ? place_of(message) : message.acked;
            last = last == absent ? std::numeric_limits<std::int64_t>::max() : last;
            if (send->completed != none && send->completed > tables_.key_of(message).drain_op) {
                own.open = {last, position};
            }
            if (is_deletion(message)) {
                own.deletions = {std::min(last, last_gap_[message.key]), position};
            }
            bool const is_retried = !is_single && send->copies_max != unlimited;
            if (is_guess(message) || (payload != message.value && is_retried)) {
                std::uint32_t& latest = payloads_of_[key][payload];
                latest = std::max(latest, position);
            }
        }
        of_partition_[message.key].widen(own);
        of_key_[key].widen(own);
    }

    void classify(Message& message) {
        RecordKey key = record_key_of(message);
        std::int64_t place = place_of(message);
        std::uint32_t invoked = tables_.send_of(message)->invoked;
        // The message's record is only a guess, so use what is known about the send or about the
        // record, but do not combine the two.
        if (is_guess(message)) {
            if (tables_.is_acked(message) && tables_.key_of(message).start == 0) {
                place = absent;
            } else {
                key.second = History::no_record_key;
                invoked = none;
            }
        }
        if (message.has(message_flag::void_ack) && message.has(message_flag::visible) &&
            tables_.history.payload_of(message.value) != message.value) {
            // Another message with the same payload may hold its offset, so its record key is
            // uncertain.
            key.second = History::no_record_key;
        }
        bool const has_key = key.second != History::no_record_key;
        if (message.has(message_flag::in_drain)) {
            if (is_guess(message) && has_key && !message.has(message_flag::excused) &&
                !may_be_replaced(message, key, {place, invoked})) {
                require_record(key, {place, invoked});
            }
        } else if (may_be_replaced(message, key, {place, invoked})) {
            remove(message);
        } else if (has_key && was_stored(message)) {
            if (must_stay(message)) {
                require_record(key, {place, invoked});
            }
            // Compaction need keep only the last record of a record key, so only that one can be
            // lost.
            auto const [last, is_first] = lost_.try_emplace(key, &message);
            if (!is_first) {
                auto const order = [this](const Message& of) {
                    return std::pair{place_of(of), of.send};
                };
                remove(order(message) < order(*last->second)
                           ? message
                           : *std::exchange(last->second, &message));
            }
        }
    }

    /// Whether a later record with the same record key may have replaced the message. earliest: the
    /// message's offset and invocation, as far as they are known.
    [[nodiscard]] bool may_be_replaced(const Message& message, RecordKey key, Reach earliest) {
        if (earliest.offset >= tables_.key_of(message).hw) {
            return false;  // compaction never moves the end of the log
        }
        bool const has_key = key.second != History::no_record_key;
        Replacements others = has_key ? of_key_[key] : of_partition_[key.first];
        bool const deletes = is_deletion(message);
        if (deletes && (!has_key || others.drained.offset == absent)) {
            return true;
        }
        others.widen(of_key_[{key.first, History::no_record_key}]);
        auto const is_later = [&](const Reach& reach) {
            return reach.offset > earliest.offset &&
                   (earliest.position == none || !tables_.history.config.realtime ||
                    reach.position > earliest.position);
        };
        // If both offsets are known, they decide which record is later, whatever the order of the
        // sends.
        return (earliest.offset != absent && others.drained.offset > earliest.offset) ||
               is_later(others.drained) || is_later(others.open) ||
               (!deletes && is_later(others.deletions));
    }

    /// Notes that the drain must contain a record with this record key after `earliest`, among the
    /// records whose message can only be guessed.
    void require_record(RecordKey key, Reach earliest) {
        bool const has_order = earliest.position != none && tables_.history.config.realtime;
        required_[key].widen({earliest.offset, has_order ? earliest.position : 0});
    }

    /// Assigns the drained records whose message is unknown to the record keys that need a
    /// surviving record. Each can serve any one record key that was sent with its payload.
    void share_guessed_records() {
        Matching matching;
        for (auto& [payload, records] : guessed_) {
            records.supply = matching.add_supply(records.count);
        }
        for (const auto& [key, earliest] : required_) {
            // A record key absent from lost_ already has a record assigned.
            if (!lost_.contains(key)) {
                matching.add_demand(supplies_for(key, earliest));
            }
        }
        for (const auto& [key, message] : lost_) {
            auto const required = required_.find(key);
            if (required == required_.end()
                    ? !supplies_for(key, {is_guess(*message) ? absent : place_of(*message)}).empty()
                    : matching.add_demand(supplies_for(key, required->second))) {
                remove(*message);
            }
        }
    }

    [[nodiscard]] std::vector<Matching::SupplyId> supplies_for(RecordKey key,
                                                               Reach earliest) const {
        std::vector<Matching::SupplyId> supplies;
        for (TextId const record_key : {key.second, History::no_record_key}) {
            auto const payloads = payloads_of_.find({key.first, record_key});
            if (payloads == payloads_of_.end()) {
                continue;
            }
            for (const auto& [payload, latest] : payloads->second) {
                auto const records = guessed_.find({key.first, payload});
                if (records != guessed_.end() && records->second.last > earliest.offset &&
                    latest >= earliest.position) {
                    supplies.push_back(records->second.supply);
                }
            }
        }
        return supplies;
    }

    [[nodiscard]] static bool must_stay(const Message& message) {
        return message.has(message_flag::missing | message_flag::visible) &&
               !message.has(message_flag::excused);
    }

    [[nodiscard]] bool is_counted(const Message& message) const {
        return tables_.history.is_counted(message.value);
    }

    /// Whether the message's records can only be guessed: other messages share its payload, and no
    /// ack names its offset.
    [[nodiscard]] bool is_guess(const Message& message) const {
        return is_counted(message) && message.acked == absent;
    }

    /// Whether retention explains that the drain has no copy of the message.
    [[nodiscard]] bool has_expired(const Message& message) const {
        return message.has(message_flag::below_start) &&
               last_read(message) < tables_.key_of(message).start;
    }

    [[nodiscard]] bool was_stored(const Message& message) const {
        return tables_.is_acked(message) || message.has(message_flag::visible);
    }

    [[nodiscard]] bool is_deletion(const Message& message) const {
        return tables_.history.names.value_text(message.value).starts_with(deletion_value);
    }

    [[nodiscard]] std::int64_t place_of(const Message& message) const {
        // If the acked copy was legally lost but another copy was read, use the offset that was
        // read.
        bool const is_doubtful =
            message.has(message_flag::void_ack) && message.has(message_flag::visible);
        return message.acked == absent || is_doubtful ? last_read(message) : message.acked;
    }

    [[nodiscard]] std::int64_t last_read(const Message& message) const {
        std::int64_t last = absent;
        tables_.for_each_offset(message, sighting::observed,
                                [&](std::int64_t offset) { last = std::max(last, offset); });
        return last;
    }

    [[nodiscard]] RecordKey record_key_of(const Message& message) const {
        const History& history = tables_.history;
        const Send* const send = tables_.send_of(message);
        if (send == nullptr) {
            return {message.key, History::no_record_key};
        }
        std::uint32_t const mop =
            static_cast<std::uint32_t>(&message - tables_.pairing.messages.data()) -
            send->first_message;
        for (std::uint32_t const position : {send->completed, send->invoked}) {
            if (position == none) {
                continue;
            }
            const History::Op& op = history.ops()[position];
            auto const mops = history.sends(op);
            if (mop < mops.size() && mops[mop].value == message.value &&
                history.record_key(op, mop) != History::no_record_key) {
                return {message.key, history.record_key(op, mop)};
            }
        }
        return {message.key, History::no_record_key};
    }

    Tables& tables_;
    std::vector<Replacements> of_partition_;
    std::vector<std::int64_t> last_gap_;  // by partition
    std::map<RecordKey, Replacements> of_key_;
    std::map<RecordKey, Message*> lost_;  // the last missing message of each record key
    std::map<std::pair<KeyId, ValueId>, GuessedRecords> guessed_;  // by partition and payload
    /// By record key: the payloads that its guessed records may have, each with the latest op
    /// position at which it may have been appended.
    std::map<RecordKey, std::map<ValueId, std::uint32_t>> payloads_of_;
    std::map<RecordKey, Reach> required_;
};

}  // namespace

void Tables::mark_removed() {
    Compaction{*this}.mark_removed();
}

}  // namespace brokersim::reports
