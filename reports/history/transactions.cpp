// One pass follows the calls of each producer, and a second one settles the sends.
#include "reports/history/transactions.h"

#include "reports/history/op_names.h"
#include "reports/history/send_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace brokersim::reports {

namespace {

class TransactionFinder {
public:
    TransactionFinder(const History& history, Pairing& pairing)
        : history_{history},
          pairing_{pairing},
          producers_(history.names.process_count()),
          drained_(history.names.key_count(), none) {}

    std::optional<Malformed> run() {
        std::span const ops{history_.ops()};
        pairing_.transaction_at.resize(ops.size());
        auto send = pairing_.sends.begin();
        for (std::uint32_t position = 0; position < ops.size(); ++position) {
            const History::Op& op = ops[position];
            Producer& producer = producers_[op.process];
            pairing_.transaction_at[position] = producer.is_open ? producer.transaction : none;
            if ((op.is_transactional || op.kind == OpKind::commit_transaction) &&
                producer.transaction == none) {
                return Malformed{
                    position,
                    fmt::format("op {} needs a begin_transaction of its process", position)};
            }
            if (send != pairing_.sends.end() && send->first_op() == position) {
                on_send(*send++, producer);
            } else if (op.is_transactional) {
                pairing_.transaction_at[position] = producer.transaction;
                pairing_.transactions[producer.transaction].has_writes |= op.type == OpType::ok;
            } else if (op.kind == OpKind::init_transactions) {
                on_init(position, producer);
            } else if (op.kind == OpKind::begin_transaction) {
                on_begin(position, producer);
            } else if (is_transaction_kind(op.kind) && producer.transaction != none) {
                on_end(position, producer);
            } else if (op.kind == OpKind::drain) {
                drained_[op.key] = position;
            }
        }
        settle();
        return std::nullopt;
    }

private:
    struct Producer {
        std::uint32_t transaction = none;  // the latest one that it began
        bool is_open = false;              // no commit or abort of it has returned
        TextId id = none;
        std::uint32_t init_invoked = none;  // of an init that has not returned
        std::uint32_t initialized = none;   // the answer to its latest init, if that succeeded
    };
    /// The successful init of a transactional id that began last.
    struct Fence {
        std::uint32_t began;
        std::uint32_t answered;
    };
    /// The commits and aborts of a transaction, until one of them succeeds.
    struct Attempts {
        std::uint32_t open_commits = 0;
        bool may_have_committed = false;  // a commit has an unknown outcome
        bool has_ending = false;          // a line commits or aborts
    };

    [[nodiscard]] std::uint32_t fence_of(const Producer& producer) const {
        auto const fence = fences_.find(producer.id);
        return fence != fences_.end() && producer.initialized < fence->second.began
                   ? fence->second.answered
                   : none;
    }

    Transaction& add(std::uint32_t position, const Producer& producer) {
        pairing_.transaction_at[position] = static_cast<std::uint32_t>(attempts_.size());
        attempts_.emplace_back();
        return pairing_.transactions.emplace_back(
            Transaction{.process = history_.ops()[position].process,
                        .began = position,
                        .last_op = position,
                        .fenced_by = fence_of(producer)});
    }

    void on_send(const Send& send, const Producer& producer) {
        std::uint32_t& transaction = pairing_.transaction_at[send.first_op()];
        Choice const stated = fields_of_send(history_, send.invoked, send.completed).transactional;
        if (stated == Choice::no) {
            transaction = none;
        } else if (transaction == none &&
                   (stated == Choice::yes || history_.config.transactional)) {
            Transaction& own = add(send.first_op(), producer);
            OpType const type = history_.ops()[send.last_op()].type;
            own.last_op = send.last_op();
            own.fenced_by = send.invoked == none ? none : own.fenced_by;
            own.status = type == OpType::ok     ? Status::acked
                         : type == OpType::fail ? Status::failed
                                                : Status::indeterminate;
            own.is_one_send = true;
        }
    }

    void on_init(std::uint32_t position, Producer& producer) {
        const History::Op& op = history_.ops()[position];
        std::uint32_t const began = std::min(producer.init_invoked, position);
        producer.is_open = false;
        producer.id = op.details;
        producer.init_invoked = op.type == OpType::invoke ? position : none;
        producer.initialized = op.type == OpType::ok ? position : none;
        if (op.type == OpType::ok) {
            Fence& fence = fences_[producer.id];
            fence = began >= fence.began ? Fence{began, position} : fence;
        }
    }

    /// Beginning is local, so only its success counts.
    void on_begin(std::uint32_t position, Producer& producer) {
        if (history_.ops()[position].type == OpType::ok) {
            add(position, producer);
            producer.transaction = pairing_.transaction_at[position];
            producer.is_open = true;
        }
    }

    void on_end(std::uint32_t position, Producer& producer) {
        const History::Op& op = history_.ops()[position];
        bool const commits = op.kind == OpKind::commit_transaction;
        records_invocations_ |= commits && op.type == OpType::invoke;
        Transaction& transaction = pairing_.transactions[producer.transaction];
        Attempts& attempts = attempts_[producer.transaction];
        if (transaction.status != Status::indeterminate) {
            return;  // the first success counts
        }
        attempts.has_ending = true;
        transaction.last_op = position;
        producer.is_open &= op.type == OpType::invoke;
        if (op.type == OpType::ok) {
            transaction.status = commits ? Status::acked : Status::failed;
        }
        if (commits && op.type == OpType::invoke) {
            ++attempts.open_commits;
            if (transaction.commit_invoked == none && transaction.commit_answered == none) {
                transaction.commit_invoked = position;
                transaction.fenced_by = fence_of(producer);
            }
        } else if (commits) {
            attempts.open_commits -= attempts.open_commits > 0 ? 1 : 0;
            attempts.may_have_committed |= op.type == OpType::info;
            transaction.commit_answered = std::min(transaction.commit_answered, position);
        }
    }

    void settle() {
        for (std::size_t i = 0; i < attempts_.size(); ++i) {
            Transaction& transaction = pairing_.transactions[i];
            const Attempts& attempts = attempts_[i];
            // A recorder without invocations cannot show that a producer died before its commit.
            if (transaction.status == Status::indeterminate && !transaction.is_one_send &&
                attempts.open_commits == 0 && !attempts.may_have_committed &&
                (attempts.has_ending || records_invocations_)) {
                transaction.status = Status::failed;
            }
        }
        for (Send& send : pairing_.sends) {
            if (std::uint32_t const index = pairing_.transaction_at[send.first_op()];
                index != none) {
                settle(send, pairing_.transactions[index]);
            }
        }
    }

    void settle(Send& send, Transaction& transaction) {
        OpType const own = history_.ops()[send.last_op()].type;
        if (own == OpType::fail && !transaction.is_one_send) {
            return;
        }
        send.is_transactional = true;
        send.shares_fate = own != OpType::info || transaction.is_one_send;
        send.idempotent = true;
        send.copies_max =
            std::max(fields_of_send(history_, send.invoked, send.completed).max_copies, 1U);
        send.handed = false;
        transaction.has_writes |= send.shares_fate;
        std::span const messages{&pairing_.messages[send.first_message], send.message_count};
        std::uint32_t const answered = std::max(transaction.last_op, send.last_op());
        bool const is_timely = std::ranges::all_of(
            messages, [&](const Message& message) { return drained_[message.key] > answered; });
        send.status = transaction.status != Status::acked || (send.shares_fate && is_timely)
                          ? transaction.status
                          : Status::indeterminate;
        auto const mops = history_.sends(history_.ops()[send.last_op()]);
        for (std::size_t i = 0; i < messages.size(); ++i) {
            messages[i].acked =
                send.status == Status::acked && own == OpType::ok ? mops[i].offset : absent;
        }
    }

    const History& history_;
    Pairing& pairing_;
    std::vector<Producer> producers_;     // by process
    std::vector<Attempts> attempts_;      // by transaction
    std::vector<std::uint32_t> drained_;  // by key: the position of its drain, or none
    std::map<TextId, Fence> fences_;      // by transactional id
    bool records_invocations_ = false;    // of commits
};

}  // namespace

std::optional<Malformed> find_transactions(const History& history, Pairing& pairing) {
    return TransactionFinder{history, pairing}.run();
}

}  // namespace brokersim::reports
