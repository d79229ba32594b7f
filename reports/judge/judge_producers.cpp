// Rule 11: messages of one producer are in the log in the order in which it sent them.
#include "reports/judge/judge_rules.h"
#include "reports/judge/producer_sequences.h"

#include <algorithm>
#include <map>
#include <utility>

namespace brokersim::reports {

namespace {

/// Finds consecutive messages of a producer that the log has in the wrong order. Reports each pair
/// once.
class ProducerOrder {
public:
    ProducerOrder(const Tables& tables, Findings& findings)
        : tables_{tables}, findings_{findings} {}

    /// Compares the messages of idempotent sends per key and producer (its pid, else its process),
    /// in the order of epoch, sequence and index in the op.
    void by_sequence() {
        auto const has_offset = [&](const Message& one) { return tables_.low(one) != absent; };
        for (const auto& [producer, entries] : producer_sequences(tables_, has_offset)) {
            for (std::size_t i = 1; i < entries.size(); ++i) {
                compare(entries[i - 1].message, entries[i].message);
            }
        }
    }

    /// Compares the messages of one send to one key. Their order is guaranteed if the producer is
    /// idempotent, or if the send was ACKED with one request in flight.
    void within_ops() {
        bool const one_in_flight = tables_.history.config.max_in_flight == 1;
        for (const Send& send : tables_.pairing.sends) {
            bool const bound = send.idempotent || (one_in_flight && send.status == Status::acked);
            if (send.message_count < 2 || !bound || send.status == Status::failed) {
                continue;
            }
            last_of_key_.clear();
            for (std::uint32_t i = 0; i < send.message_count; ++i) {
                std::uint32_t const message = send.first_message + i;
                if (tables_.low(tables_.pairing.messages[message]) == absent) {
                    continue;
                }
                auto const [last, added] =
                    last_of_key_.try_emplace(tables_.pairing.messages[message].key, message);
                if (!added) {
                    compare(last->second, message);
                    last->second = message;
                }
            }
        }
    }

    void report() {
        std::sort(pairs_.begin(), pairs_.end());
        pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
        for (const auto& pair : pairs_) {
            const Message& first = tables_.pairing.messages[pair.first];
            const Message& second = tables_.pairing.messages[pair.second];
            findings_.add(
                Code::producer_reorder,
                {findings_.key(first.key), findings_.value("first", first.value),
                 findings_.value("second", second.value),
                 Findings::numbers("offsets", {tables_.low(first), tables_.low(second)})});
        }
    }

private:
    void compare(std::uint32_t first, std::uint32_t second) {
        findings_.look(Code::producer_reorder);
        const Message& one = tables_.pairing.messages[first];
        const Message& two = tables_.pairing.messages[second];
        const History& history = tables_.history;
        if (history.is_counted(one.value) || history.is_counted(two.value)) {
            return;
        }
        if (tables_.low(two) <= tables_.low(one) && first_copy_known(one)) {
            pairs_.emplace_back(first, second);
        }
    }
    /// Whether the offset of the first copy is known: there is only one, or the drain has every
    /// record ever written.
    [[nodiscard]] bool first_copy_known(const Message& message) const {
        const KeyTable& key = tables_.key_of(message);
        return tables_.send_of(message)->copies_max == 1 ||
               (key.drained() && key.start == 0 && !tables_.history.config.compacted);
    }

    const Tables& tables_;
    Findings& findings_;
    std::map<KeyId, std::uint32_t> last_of_key_;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> pairs_;
};

}  // namespace

/// Rule 11: of two consecutive messages of a producer, the later one has the lower or the same
/// lowest offset (J10). Skips FAILED messages and those without a known offset. Also skips a pair
/// if retries may have stored an earlier copy of the first message, which retention then removed.
void producer_reorder(const Tables& tables, Findings& findings) {
    ProducerOrder order{tables, findings};
    order.by_sequence();
    order.within_ops();
    order.report();
}

}  // namespace brokersim::reports
