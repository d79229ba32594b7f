// Acks without an offset whose records no client read: the offsets of the producer's other records
// show on which side of the log start they were. Without this, every duplicate that was confirmed
// without an offset would leave a run with retention undecided.
#include "reports/history/send_fields.h"
#include "reports/judge/judge_tables.h"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>

namespace brokersim::reports {

namespace {

/// A message with the sequence number that its idempotent producer gave it.
struct Numbered {
    std::int64_t epoch;
    std::int64_t sequence;
    std::uint32_t place;  // index of the message within its send
    std::uint32_t message;

    friend auto operator<=>(const Numbered&, const Numbered&) = default;
    [[nodiscard]] bool has_same_sequence(const Numbered& other) const {
        return std::tie(epoch, sequence, place) ==
               std::tie(other.epoch, other.sequence, other.place);
    }
};

/// The messages of one producer that have the same epoch, sequence number and index in their op.
/// Usually there is one; the order of several is unknown.
struct SameSequence {
    std::span<const Numbered> messages;
    std::int64_t lowest = absent;  // lowest known offset of any of them
    std::int64_t highest = absent;
};

/// A key and a producer: its pid, else its process.
using ProducerKey = std::tuple<KeyId, bool, std::int64_t>;

}  // namespace

bool Tables::is_unplaced(const Message& message) const {
    const KeyTable& key = key_of(message);
    return key.drained() && key.start > 0 && message.acked == absent && is_acked(message) &&
           (message.flags & message_flag::visible) == 0;
}

void Tables::place_unseen() {
    std::vector<bool> wanted(keys.size());
    bool any = false;
    for (const Message& message : unusual) {
        if (is_unplaced(message)) {
            wanted[message.key] = true;
            any = true;
        }
    }
    if (!any) {
        return;
    }
    std::map<ProducerKey, std::vector<Numbered>> by_producer;
    for (const Send& send : pairing.sends) {
        if (!send.idempotent || send.status == Status::failed || send.copies_max != 1) {
            continue;
        }
        SendFields const fields = fields_of_send(history, send.invoked, send.completed);
        bool const has_pid = fields.pid != absent;
        std::int64_t const producer = has_pid ? fields.pid : send.process;
        std::int64_t const epoch = fields.epoch == absent ? 0 : fields.epoch;
        for (std::uint32_t i = 0; fields.sequence != absent && i < send.message_count; ++i) {
            std::uint32_t const message = send.first_message + i;
            KeyId const key = pairing.messages[message].key;
            if (wanted[key]) {
                by_producer[{key, has_pid, producer}].push_back(
                    {epoch, fields.sequence, i, message});
            }
        }
    }
    for (auto& [name, numbered] : by_producer) {
        std::sort(numbered.begin(), numbered.end());
        std::vector<SameSequence> numbers;
        for (std::size_t i = 0; i < numbered.size(); ++i) {
            if (i == 0 || !numbered[i].has_same_sequence(numbered[i - 1])) {
                numbers.push_back(SameSequence{std::span{numbered}.subspan(i, 0)});
            }
            SameSequence& last = numbers.back();
            last.messages = {last.messages.data(), last.messages.size() + 1};
            std::int64_t const place = low(pairing.messages[numbered[i].message]);
            if (place != absent) {
                last.lowest = last.lowest == absent ? place : std::min(last.lowest, place);
                last.highest = std::max(last.highest, place);
            }
        }
        auto const mark_unplaced = [this](const SameSequence& of, std::uint8_t flag) {
            for (const Numbered& one : of.messages) {
                Message& message = pairing.messages[one.message];
                if (is_unplaced(message) && (message.flags & message_flag::below_start) == 0) {
                    message.flags |= flag;
                }
            }
        };
        std::int64_t const start = keys[std::get<KeyId>(name)].start;
        bool is_below = false;  // the next known offset is at or below the log start
        for (auto at = numbers.rbegin(); at != numbers.rend(); ++at) {
            if (is_below) {
                mark_unplaced(*at, message_flag::below_start);
            }
            is_below = at->highest == absent ? is_below : at->highest <= start;
        }
        bool is_behind = false;  // the previous known offset is at least log start - 1
        for (const SameSequence& at : numbers) {
            if (is_behind) {
                mark_unplaced(at, message_flag::missing);
            }
            is_behind = at.lowest == absent ? is_behind : at.lowest >= start - 1;
        }
    }
}

}  // namespace brokersim::reports
