// Checks READ_BEFORE_SEND for messages that share a payload (J15), by counting their copies.
// Their records can only be guessed, so a read is early only if consumers have read more copies of
// the payload than the sends up to then explain.
#include "reports/judge/judge_tables.h"

#include <algorithm>
#include <map>
#include <set>

namespace brokersim::reports {

namespace {

class EarlyReads {
public:
    explicit EarlyReads(Tables& tables) : tables_{tables} {}

    void recount() {
        for (Message& message : tables_.unusual) {
            if ((message.flags & message_flag::read_early) != 0 &&
                tables_.history.is_counted(message.value)) {
                message.flags &= static_cast<std::uint16_t>(~message_flag::read_early);
                suspects_.try_emplace({message.key, tables_.history.payload_of(message.value)});
            }
        }
        if (!suspects_.empty()) {
            collect_sends();
            for (const CompletedPoll& poll : tables_.polls) {
                on_poll(poll);
            }
        }
    }

private:
    /// The copies of one payload in one partition, without those at acknowledged offsets.
    struct Copies {
        // Number of copies that each send can explain, by the position of its invocation.
        std::map<std::uint32_t, std::uint64_t> later_sends;
        std::uint64_t explained = 0;
        std::set<std::int64_t> read;
        Message* last_sent = nullptr;  // the latest message assigned to these copies
    };

    [[nodiscard]] Copies* copies_of(KeyId key, ValueId value) {
        auto const found = suspects_.find({key, tables_.history.payload_of(value)});
        return found == suspects_.end() ? nullptr : &found->second;
    }

    [[nodiscard]] std::uint32_t invocation_of(const Message& message) const {
        const Send* const send = tables_.send_of(message);
        return send == nullptr || send->invoked == none ? 0 : send->invoked;
    }

    /// Whether one copy of the message must be at its acknowledged offset.
    [[nodiscard]] static bool is_placed(const Message& message) {
        return message.acked != absent && (message.flags & message_flag::void_ack) == 0;
    }

    void collect_sends() {
        for (const Message& message : tables_.pairing.messages) {
            Copies* const copies = copies_of(message.key, message.value);
            if (copies != nullptr && message.send != none && !tables_.is_failed(message)) {
                copies->later_sends[invocation_of(message)] +=
                    tables_.send_of(message)->copies_max - (is_placed(message) ? 1 : 0);
            }
        }
    }

    void on_poll(const CompletedPoll& poll) {
        const History& history = tables_.history;
        for (const History::StoredPart& part : history.parts(history.ops()[poll.op])) {
            for (const Record& record : history.records(part.records)) {
                Copies* const copies = copies_of(part.key, record.value);
                if (copies != nullptr && !tables_.keys[part.key].budget_after(poll.invoked)) {
                    Pairing& pairing = tables_.pairing;
                    on_record(*copies, pairing.messages[pairing.find(part.key, record.value)],
                              record.offset, poll.op);
                }
            }
        }
    }

    void on_record(Copies& copies, Message& message, std::int64_t offset, std::uint32_t position) {
        if (is_placed(message) && offset == message.acked) {
            mark_if_sent_after(message, position);
            return;
        }
        auto& sends = copies.later_sends;
        for (; !sends.empty() && sends.begin()->first <= position; sends.erase(sends.begin())) {
            copies.explained += sends.begin()->second;
        }
        if (copies.last_sent == nullptr ||
            invocation_of(message) > invocation_of(*copies.last_sent)) {
            copies.last_sent = &message;
        }
        if (copies.read.insert(offset).second && copies.read.size() > copies.explained) {
            // If the message was sent before this read, DUPLICATE reports the extra copy instead.
            mark_if_sent_after(*copies.last_sent, position);
        }
    }

    void mark_if_sent_after(Message& message, std::uint32_t position) const {
        if (invocation_of(message) > position) {
            message.flags |= message_flag::read_early;
        }
    }

    Tables& tables_;
    std::map<std::pair<KeyId, ValueId>, Copies> suspects_;
};

}  // namespace

void Tables::recount_early_reads() {
    EarlyReads{*this}.recount();
}

}  // namespace brokersim::reports
