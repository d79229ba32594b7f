// Acks without an offset whose records no client read: the offsets of the producer's other records
// show on which side of the log start they were. Without this, every duplicate that was confirmed
// without an offset would leave a run with retention undecided.
#include "reports/judge/producer_sequences.h"

#include <algorithm>
#include <span>

namespace brokersim::reports {

namespace {

bool is_same_sequence(const Numbered& one, const Numbered& other) {
    return one.epoch == other.epoch && one.sequence == other.sequence && one.place == other.place;
}

/// The messages of one producer that have the same epoch, sequence number and index in their op.
/// Usually there is one; the order of several is unknown.
struct SameSequence {
    std::span<const Numbered> messages;
    std::int64_t lowest = absent;  // lowest known offset of any of them
    std::int64_t highest = absent;
};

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
    auto const is_wanted = [&](const Message& message) {
        return wanted[message.key] && send_of(message)->copies_max == 1;
    };
    for (const auto& [name, numbered] : producer_sequences(*this, is_wanted)) {
        std::vector<SameSequence> numbers;
        for (std::size_t i = 0; i < numbered.size(); ++i) {
            if (i == 0 || !is_same_sequence(numbered[i], numbered[i - 1])) {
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
