// The messages of each idempotent producer, in the order of their sequence numbers.
#pragma once

#include "reports/history/send_fields.h"
#include "reports/judge/judge_tables.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

namespace brokersim::reports {

/// A message with the sequence number that its producer gave it.
struct Numbered {
    std::int64_t epoch;
    std::int64_t sequence;
    std::uint32_t place;  // index of the message within its send
    std::uint32_t send;   // ascends with time, for sends with the same sequence number
    std::uint32_t message;

    friend auto operator<=>(const Numbered&, const Numbered&) = default;
};

/// A key and a producer: its pid, else its process.
using ProducerKey = std::tuple<KeyId, bool, std::int64_t>;

/// The numbered messages that did not fail and for which `is_wanted` holds, sorted.
template <class IsWanted>
std::map<ProducerKey, std::vector<Numbered>> producer_sequences(const Tables& tables,
                                                                IsWanted is_wanted) {
    std::map<ProducerKey, std::vector<Numbered>> sequences;
    auto last = sequences.end();
    for (const Send& send : tables.pairing.sends) {
        if (!send.idempotent || !send.has_sequence || send.status == Status::failed) {
            continue;
        }
        SendFields const fields = fields_of_send(tables.history, send.invoked, send.completed);
        bool const has_pid = fields.pid != absent;
        std::int64_t const epoch = fields.epoch == absent ? 0 : fields.epoch;
        for (std::uint32_t i = 0; i < send.message_count; ++i) {
            const Message& message = tables.pairing.messages[send.first_message + i];
            if (!is_wanted(message)) {
                continue;
            }
            ProducerKey const name{message.key, has_pid, has_pid ? fields.pid : send.process};
            if (last == sequences.end() || last->first != name) {
                last = sequences.try_emplace(name).first;
            }
            last->second.push_back(
                {epoch, fields.sequence, i, message.send, send.first_message + i});
        }
    }
    for (auto& [name, numbered] : sequences) {
        if (!std::is_sorted(numbered.begin(), numbered.end())) {
            std::sort(numbered.begin(), numbered.end());
        }
    }
    return sequences;
}

}  // namespace brokersim::reports
