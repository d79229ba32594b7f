// Rules 17 to 21 in one walk over the ops: the high watermarks that brokers showed, what they had
// stored at that time or when they sent an ack, and what they truncated.
#include "reports/judge/exposed.h"
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <map>
#include <utility>

namespace brokersim::reports {

namespace {

/// The high watermark that one broker showed for one key, and its log ends. An end stays valid
/// across crashes until a leo op changes it.
struct Held {
    struct Fall {
        std::uint32_t position;
        std::int64_t from;
    };

    std::uint32_t node;
    const std::uint32_t* disk_losses;  // the broker's count of wiped or damaged disks
    std::uint32_t shown_in_life = 0;   // value of *disk_losses when `shown` was set
    std::int64_t shown = absent;       // largest HW since the disk was last lost
    std::int64_t flushed = absent;
    std::int64_t end = absent;  // the one that Config::durable names
    std::vector<Fall> falls{};  // past truncations of `end`; positions ascend, `from` descends

    void move_end(std::int64_t to, std::uint32_t position) {
        if (to < end) {
            // An earlier truncation from the same or a lower end can never matter again.
            while (!falls.empty() && falls.back().from <= end) {
                falls.pop_back();
            }
            falls.push_back({position, end});
        }
        end = to;
    }

    /// Whether the end was above `offset` at some position from `since` to now, including the end
    /// that was valid at `since`. since: none means from the beginning.
    [[nodiscard]] bool has_held(std::int64_t offset, std::uint32_t since) const {
        if (end > offset) {
            return true;
        }
        auto const fall = since == none
                              ? falls.begin()
                              : std::ranges::upper_bound(falls, since, {}, &Fall::position);
        return fall != falls.end() && fall->from > offset;
    }
};

struct BrokersOfKey {
    Exposed exposed;
    std::vector<Held> held;
    bool has_ends = false;     // a leo op came before
    bool over_budget = false;  // a budget_exceeded came before: rules 18, 19 and 21 are off
};

class BrokerWalk {
public:
    BrokerWalk(const Tables& tables, Findings& findings)
        : tables_{tables},
          history_{tables.history},
          findings_{findings},
          keys_(history_.names.key_count()) {}

    [[gnu::flatten]] void run() {
        std::span const ops{history_.ops()};
        bool const realtime = history_.config.realtime;
        std::vector<std::uint32_t> dumps;
        for (std::uint32_t position = 0; position < ops.size(); ++position) {
            const History::Op& op = ops[position];
            if (op.kind == OpKind::send) {
                if (realtime && op.type == OpType::ok) {
                    ack_before_durable(op);
                }
            } else if (op.kind == OpKind::replica) {
                dumps.push_back(position);
            } else if (op.kind == OpKind::budget_exceeded) {
                on_budget_exceeded(op);
            } else if (realtime) {
                on_timed_op(op, position);
            }
        }
        std::erase_if(dumps, [&](std::uint32_t dump) { return keys_[ops[dump].key].over_budget; });
        replica_divergence(history_, dumps, findings_);
    }

private:
    void on_timed_op(const History::Op& op, std::uint32_t position) {
        if (op.kind == OpKind::leo) {
            History::Fact const fact = history_.offsets_of(op);
            bool const flushed = history_.config.durable == DurableEnd::flushed;
            Held& held = held_by(op.key, fact.node);
            held.move_end(flushed ? fact.second : fact.first, position);
            keys_[op.key].has_ends = true;
            committed_truncated(op.key, held, fact);
        } else if (op.kind == OpKind::poll && op.type != OpType::invoke) {
            std::uint32_t const invoked = tables_.polls[next_poll_++].invoked;
            for (const History::StoredPart& part : history_.parts(op)) {
                if (part.hw != absent) {
                    hw_regression(part.key, {invoked, position, part.epoch, part.hw});
                }
            }
        } else if (op.kind == OpKind::hw) {
            History::Fact const fact = history_.offsets_of(op);
            hw_ahead(op.key, fact);
            hw_regression(op.key, {position, position, fact.epoch, fact.first});
            Held& held = held_by(op.key, fact.node);
            held.shown = std::max(held.shown, fact.first);
        } else if (op.kind == OpKind::drain) {
            const History::StoredDrain& drain = history_.drain_of(op);
            // Skip a drain that the simulator read from the disks: no broker showed its watermark.
            if (drain.source != DrainSource::oracle) {
                hw_regression(op.key, {position, position, drain.epoch, drain.hw});
            }
        } else if (op.kind == OpKind::crash &&
                   (op.disk == Disk::wiped || op.disk == Disk::damaged)) {
            ++disk_losses_[history_.fact_of(op).node];
        }
    }

    void on_budget_exceeded(const History::Op& op) {
        if (!history_.excuses(op)) {
            return;
        }
        std::span const all{keys_};
        for (BrokersOfKey& key : op.key == no_key ? all : all.subspan(op.key, 1)) {
            key.exposed.forget();
            key.over_budget = true;
        }
    }

    Held& held_by(KeyId key, std::uint32_t node) {
        std::vector<Held>& all = keys_[key].held;
        for (Held& held : all) {
            if (held.node != node) {
                continue;
            }
            if (std::exchange(held.shown_in_life, *held.disk_losses) != *held.disk_losses) {
                held.shown = absent;
            }
            return held;
        }
        const std::uint32_t& losses = disk_losses_[node];
        return all.emplace_back(Held{node, &losses, losses});
    }

    struct Shown {
        std::uint32_t asked;  // position of the request
        std::uint32_t position;
        std::int64_t epoch;
        std::int64_t hw;
    };

    /// Rule 17: a high watermark is lower than one that was shown earlier (for a poll: before its
    /// invocation) in the same or an earlier epoch. A budget_exceeded on the key resets the rule.
    void hw_regression(KeyId key, Shown shown) {
        Exposed& exposed = keys_[key].exposed;
        findings_.look(Code::hw_regression);
        std::int64_t const from =
            shown.hw < exposed.maximum() ? exposed.largest(shown.asked, shown.epoch) : absent;
        if (shown.hw < from) {
            findings_.add(Code::hw_regression, {findings_.key(key), Findings::number("from", from),
                                                Findings::number("to", shown.hw)});
        }
        exposed.show(shown.position, shown.epoch, shown.hw);
    }

    /// Rule 18: an hw op above every high watermark shown before for the key, while fewer than
    /// required_acks brokers have a log end that reaches it.
    void hw_ahead(KeyId id, const History::Fact& fact) {
        const BrokersOfKey& key = keys_[id];
        if (fact.first <= key.exposed.maximum() || !key.has_ends || key.over_budget) {
            return;
        }
        findings_.look(Code::hw_ahead);
        std::int64_t const have = std::ranges::count_if(
            key.held, [&](const Held& held) { return held.end >= fact.first; });
        if (have < history_.config.required_acks) {
            findings_.add(Code::hw_ahead,
                          {findings_.key(id), Findings::number("node", fact.node),
                           Findings::number("hw", fact.first), Findings::number("have", have),
                           Findings::number("need", history_.config.required_acks)});
        }
    }

    /// Rule 19: a message was ACKED with acks=all, although fewer than required_acks brokers had a
    /// log end above its offset at any time between the invocation and the completion.
    void ack_before_durable(const History::Op& op) {
        for (const SendMop& mop : history_.sends(op)) {
            const BrokersOfKey& key = keys_[mop.key];
            if (mop.offset == absent || !key.has_ends || key.over_budget) {
                continue;
            }
            const Pairing& pairing = tables_.pairing;
            const Send& send = *tables_.send_of(pairing.messages[pairing.find(mop.key, mop.value)]);
            if (send.status != Status::acked || send.acks != Acks::all) {
                return;
            }
            findings_.look(Code::ack_before_durable);
            std::int64_t const have = std::ranges::count_if(key.held, [&](const Held& held) {
                return held.has_held(mop.offset, send.invoked);
            });
            if (have < history_.config.required_acks) {
                findings_.add(
                    Code::ack_before_durable,
                    {findings_.key(mop.key), findings_.value("value", mop.value),
                     Findings::number("offset", mop.offset), Findings::number("have", have),
                     Findings::number("need", history_.config.required_acks)});
            }
        }
    }

    /// Rule 21: a leo op whose flushed end is below both the broker's previous flushed end and the
    /// largest high watermark that it showed for the key since its disk was last wiped or damaged.
    void committed_truncated(KeyId key, Held& held, const History::Fact& fact) {
        std::int64_t const from = std::min(std::exchange(held.flushed, fact.second), held.shown);
        if (from == absent || keys_[key].over_budget) {
            return;
        }
        findings_.look(Code::committed_truncated);
        if (fact.second < from) {
            findings_.add(Code::committed_truncated,
                          {findings_.key(key), Findings::number("node", fact.node),
                           Findings::number("from", from), Findings::number("to", fact.second)});
        }
    }

    const Tables& tables_;
    const History& history_;
    Findings& findings_;
    std::vector<BrokersOfKey> keys_;
    std::size_t next_poll_ = 0;                           // in Tables::polls
    std::map<std::uint32_t, std::uint32_t> disk_losses_;  // by broker
};

}  // namespace

void broker_rules(const Tables& tables, Findings& findings) {
    BrokerWalk{tables, findings}.run();
}

}  // namespace brokersim::reports
