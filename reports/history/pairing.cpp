// Pairs sends in one pass over the ops; a stack per process finds its latest open send.
#include "reports/history/pairing.h"

#include "reports/history/send_fields.h"
#include "reports/history/transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <utility>

namespace brokersim::reports {

namespace {

auto bytes_of(KeyId key, ValueId value) {
    return std::bit_cast<std::array<char, 8>>(std::array{key, value});
}

class Pairer {
public:
    Pairer(const History& history, Pairing& pairing) : history_{history}, pairing_{pairing} {
        const auto& ops = history.ops();
        pairing.message_of_value.assign(history.names.value_count(), none);
        pairing.sends.reserve(ops.size() / 2);
        pairing.messages.reserve(ops.size() / 2);
        open_.resize(history.names.process_count());
        drained_.assign(history.names.key_count(), none);
    }

    [[gnu::flatten]] std::optional<Malformed> run() {
        std::span const ops{history_.ops()};
        for (std::uint32_t position = 0; position < ops.size(); ++position) {
            if (ops[position].kind == OpKind::drain) {
                drained_[ops[position].key] = position;
                first_drain_ = std::min(first_drain_, position);
            }
            if (ops[position].kind != OpKind::send) {
                continue;
            }
            if (ops[position].type == OpType::invoke) {
                on_invocation(position);
            } else {
                on_completion(position);
            }
        }
        for (Send& send : pairing_.sends) {
            settle(send);
        }
        return first_double_send();
    }

private:
    void on_invocation(std::uint32_t position) {
        Send& send = add_send(history_.ops()[position]);
        send.invoked = position;
        open_[send.process].push_back(static_cast<std::uint32_t>(pairing_.sends.size() - 1));
    }

    void on_completion(std::uint32_t position) {
        const History::Op& op = history_.ops()[position];
        std::uint32_t send = open_[op.process].empty() ? none : find_open_equal(op);
        if (send == none) {
            send = latest_open(op.process);
            if (send != none) {
                forget_messages(pairing_.sends[send]);
                add_messages(send, op);
            } else {
                add_send(op);
                send = static_cast<std::uint32_t>(pairing_.sends.size() - 1);
            }
        }
        pairing_.sends[send].completed = position;
        latest_open(op.process);  // removes closed sends from the top of the stack
    }

    Send& add_send(const History::Op& op) {
        auto const index = static_cast<std::uint32_t>(pairing_.sends.size());
        pairing_.sends.emplace_back().process = op.process;
        add_messages(index, op);
        return pairing_.sends.back();
    }

    void add_messages(std::uint32_t send, const History::Op& op) {
        pairing_.sends[send].first_message = static_cast<std::uint32_t>(pairing_.messages.size());
        pairing_.sends[send].message_count = op.count;
        for (const SendMop& mop : history_.sends(op)) {
            auto const index = static_cast<std::uint32_t>(pairing_.messages.size());
            std::uint32_t& head = pairing_.message_of_value[mop.value];
            if (head != none) {
                shared_values_.push_back(mop.value);
            }
            pairing_.messages.push_back(
                {.key = mop.key, .value = mop.value, .send = send, .next = head});
            head = index;
        }
    }

    /// Unlinks the messages of an invocation whose completion lists others: they were never sent.
    void forget_messages(const Send& send) {
        for (std::uint32_t i = 0; i < send.message_count; ++i) {
            std::uint32_t const index = send.first_message + i;
            std::uint32_t* link = &pairing_.message_of_value[pairing_.messages[index].value];
            while (*link != index) {
                link = &pairing_.messages[*link].next;
            }
            *link = pairing_.messages[index].next;
            pairing_.messages[index].send = none;
        }
    }

    [[nodiscard]] bool is_open(std::uint32_t send) const {
        return pairing_.sends[send].completed == none && pairing_.sends[send].invoked != none;
    }

    [[nodiscard]] std::uint32_t find_open_equal(const History::Op& op) const {
        auto const mops = history_.sends(op);
        if (mops.empty()) {
            return none;
        }
        // The walk below visits every later send of the value, also those of other processes.
        if (std::uint32_t const latest = open_[op.process].back();
            is_open(latest) && has_list(pairing_.sends[latest], mops)) {
            return latest;
        }
        std::uint32_t message = pairing_.message_of_value[mops[0].value];
        for (; message != none; message = pairing_.messages[message].next) {
            std::uint32_t const index = pairing_.messages[message].send;
            const Send& send = pairing_.sends[index];
            if (send.first_message == message && send.process == op.process && is_open(index) &&
                has_list(send, mops)) {
                return index;
            }
        }
        return none;
    }

    [[nodiscard]] bool has_list(const Send& send, std::span<const SendMop> mops) const {
        if (send.message_count != mops.size()) {
            return false;
        }
        const Message* message = &pairing_.messages[send.first_message];
        return std::all_of(mops.begin(), mops.end(), [&](const SendMop& mop) {
            bool const equal = message->key == mop.key && message->value == mop.value;
            ++message;
            return equal;
        });
    }

    std::uint32_t latest_open(ProcessId process) {
        auto& stack = open_[process];
        while (!stack.empty() && !is_open(stack.back())) {
            stack.pop_back();
        }
        return stack.empty() ? none : stack.back();
    }

    /// Sets the send's fields, its status (J3) and the number of copies that it can explain (J4).
    void settle(Send& send) {
        const History::Op& last = history_.ops()[send.last_op()];
        SendFields const fields = fields_of_send(history_, send.invoked, send.completed);
        const Config& config = history_.config;
        send.acks = fields.acks;
        send.idempotent = fields.idempotent == Choice::yes;
        send.batch = fields.batch == Choice::yes;
        send.has_sequence = fields.sequence != absent;
        send.attempts = std::max(fields.attempts, 1U);
        send.copies_max = copies_max(fields.max_copies, send);
        if (config.unknown.retries == Choice::yes && !send.idempotent && fields.attempts == 0 &&
            fields.max_copies == 0) {
            send.copies_max = unlimited;
        }
        bool const ok = last.type == OpType::ok && !is_too_late(send);
        send.handed = ok && send.acks == Acks::zero;
        if (ok && !send.handed) {
            send.status = Status::acked;
            take_offsets(send, last);
        } else if (last.type == OpType::fail) {
            send.status = Status::failed;
        }
    }

    /// Whether the answer came after the drain of one of its keys, which cannot show the record.
    /// That happens if the cluster did not settle.
    [[nodiscard]] bool is_too_late(const Send& send) const {
        if (send.completed == none || send.completed < first_drain_) {
            return false;
        }
        auto const mops = history_.sends(history_.ops()[send.completed]);
        return std::any_of(mops.begin(), mops.end(),
                           [&](const SendMop& mop) { return drained_[mop.key] < send.completed; });
    }

    [[nodiscard]] std::uint32_t copies_max(std::uint32_t given, const Send& send) const {
        if (given != 0) {
            return given;
        }
        if (send.idempotent) {
            return 1;
        }
        constexpr std::uint64_t bound = std::numeric_limits<std::uint32_t>::max();
        auto const per_attempt =
            std::min(bound, static_cast<std::uint64_t>(history_.config.network_dup) + 1);
        return static_cast<std::uint32_t>(std::min(bound, per_attempt * send.attempts));
    }

    void take_offsets(const Send& send, const History::Op& op) {
        std::uint32_t message = send.first_message;
        for (const SendMop& mop : history_.sends(op)) {
            pairing_.messages[message++].acked = mop.offset;
        }
    }

    [[gnu::noinline]] std::optional<Malformed> first_double_send() {
        if (shared_values_.empty()) {
            return std::nullopt;
        }
        std::vector<bool> is_shared(pairing_.message_of_value.size());
        for (ValueId const value : shared_values_) {
            is_shared[value] = true;
        }
        std::optional<Malformed> flaw;
        for (std::uint32_t index = 0; index < pairing_.messages.size(); ++index) {
            const Message& message = pairing_.messages[index];
            if (message.send != none && is_shared[message.value] && !pairing_.share(index) &&
                (!flaw || first_op(index) < flaw->op)) {
                flaw = {first_op(index), fmt::format("message {} of {} is sent twice",
                                                     history_.names.value_text(message.value),
                                                     history_.names.key_text(message.key))};
            }
        }
        return flaw;
    }

    /// The op in which the message first appears: the invocation, unless the completion replaced
    /// its list.
    [[nodiscard]] std::uint32_t first_op(std::uint32_t message) const {
        const Send& send = pairing_.sends[pairing_.messages[message].send];
        if (send.invoked == none) {
            return send.completed;
        }
        auto const mops = history_.sends(history_.ops()[send.invoked]);
        return has_list(send, mops) ? send.invoked : send.last_op();
    }

    const History& history_;
    Pairing& pairing_;
    std::vector<std::vector<std::uint32_t>> open_;  // by process: invoked sends, latest last
    std::vector<std::uint32_t> drained_;            // by key: the position of its drain, or none
    std::uint32_t first_drain_ = none;
    std::vector<ValueId> shared_values_;  // each time that a value was already in use
};

/// Whether each value occurs in only one op, or in one invocation and one later completion of the
/// same process with an equal message list. If so, no message was sent twice.
bool each_value_is_sent_once(const History& history) {
    constexpr std::uint32_t completed = none - 1;
    // By value: none, then the position of its invocation, then `completed`.
    std::vector<std::uint32_t> states(history.names.value_count(), none);
    std::span const ops{history.ops()};
    auto const is_same = [](const SendMop& left, const SendMop& right) {
        return left.key == right.key && left.value == right.value;
    };
    for (std::uint32_t position = 0; position < ops.size(); ++position) {
        const History::Op& op = ops[position];
        if (op.kind != OpKind::send || op.count == 0) {
            continue;
        }
        auto const mops = history.sends(op);
        bool const invokes = op.type == OpType::invoke;
        std::uint32_t const before = states[mops.front().value];
        if (before != none &&
            (invokes || before == completed || ops[before].process != op.process ||
             !std::ranges::equal(history.sends(ops[before]), mops, is_same))) {
            return false;
        }
        for (const SendMop& mop : mops) {
            if (std::exchange(states[mop.value], invokes ? position : completed) != before) {
                return false;
            }
        }
    }
    return true;
}

}  // namespace

std::uint32_t Pairing::add_unsent(KeyId key, ValueId value) {
    auto const index = static_cast<std::uint32_t>(messages.size());
    std::uint32_t const other = std::exchange(message_of_value[value], index);
    messages.push_back({.key = key, .value = value, .next = other});
    if (other != none) {
        share(other);
    }
    return index;
}

bool Pairing::share(std::uint32_t message) {
    auto const bytes = bytes_of(messages[message].key, messages[message].value);
    bool const is_new = shared_.intern({bytes.data(), bytes.size()}) == message_of_shared_.size();
    if (is_new) {
        message_of_shared_.push_back(message);
    }
    return is_new;
}

std::uint32_t Pairing::find_shared(KeyId key, ValueId value) const {
    auto const bytes = bytes_of(key, value);
    TextId const id = shared_.find({bytes.data(), bytes.size()});
    return id == Texts::missing ? none : message_of_shared_[id];
}

std::optional<Malformed> pair_sends(const History& history, Pairing& pairing) {
    std::optional<Malformed> const twice = Pairer{history, pairing}.run();
    std::optional<Malformed> const stray =
        history.has_transactions() ? find_transactions(history, pairing) : std::nullopt;
    return twice ? twice : stray;
}

std::optional<Malformed> find_double_send(const History& history) {
    Pairing pairing;
    return each_value_is_sent_once(history) ? std::nullopt : Pairer{history, pairing}.run();
}

}  // namespace brokersim::reports
