// One pass over the sends, with a count of waiting messages for each partition.
#include "reports/history/ack_gap.h"

#include <vector>

namespace brokersim::reports {
namespace {

struct Waiting {
    std::int64_t messages = 0;
    std::int64_t gap_began_ns = absent;
    /// When the first of the messages that wait now was sent, if the partition was idle before.
    std::int64_t busy_since_ns = absent;
};

class GapFinder {
public:
    void on_send(KeyId key, std::int64_t now_ns) {
        Waiting& waiting = of(key);
        waiting.busy_since_ns = waiting.messages++ == 0 ? now_ns : waiting.busy_since_ns;
        waiting.gap_began_ns = waiting.gap_began_ns == absent ? now_ns : waiting.gap_began_ns;
    }
    void on_ack(KeyId key, std::int64_t now_ns) {
        Waiting& waiting = of(key);
        note(key, waiting.busy_since_ns, now_ns);
        waiting.gap_began_ns = waiting.busy_since_ns = --waiting.messages > 0 ? now_ns : absent;
    }
    void on_failure(KeyId key, std::int64_t now_ns) {
        Waiting& waiting = of(key);
        note(key, waiting.gap_began_ns, now_ns);
        // The failure shows that the outage lasted through the idle time, too.
        waiting.busy_since_ns = --waiting.messages > 0 ? waiting.gap_began_ns : absent;
    }
    AckGap finish(const History& history) {
        for (KeyId key = 0; key < partitions_.size(); ++key) {
            if (partitions_[key].messages > 0) {
                note(key, partitions_[key].gap_began_ns, history.ops().back().time);
            }
        }
        if (key_ != no_key) {
            longest_.partition = history.names.key_text(key_);
        }
        return longest_;
    }

private:
    Waiting& of(KeyId key) {
        partitions_.resize(std::max<std::size_t>(partitions_.size(), key + 1));
        return partitions_[key];
    }
    void note(KeyId key, std::int64_t from_ns, std::int64_t to_ns) {
        if (from_ns != absent && to_ns != absent && to_ns - from_ns > longest_.length_ns()) {
            key_ = key;
            longest_.from_ns = from_ns;
            longest_.to_ns = to_ns;
        }
    }

    std::vector<Waiting> partitions_;  // by key
    AckGap longest_;
    KeyId key_ = no_key;  // of longest_
};

}  // namespace

bool awaits_ack(const History& history, const History::Op& send) {
    Acks const own = history.send_fields(send).acks;
    return (own == Acks::unset ? history.config.acks : own) != Acks::zero;
}

AckGap longest_ack_gap(const History& history) {
    GapFinder finder;
    std::vector<Choice> awaits;  // by process
    for (const History::Op& op : history.ops()) {
        if (op.kind != OpKind::send) {
            continue;
        }
        awaits.resize(std::max<std::size_t>(awaits.size(), op.process + 1), Choice::unset);
        if (awaits[op.process] == Choice::unset) {
            awaits[op.process] = awaits_ack(history, op) ? Choice::yes : Choice::no;
        }
        if (awaits[op.process] == Choice::no) {
            continue;
        }
        for (const SendMop& message : history.sends(op)) {
            if (op.type == OpType::invoke) {
                finder.on_send(message.key, op.time);
            } else if (op.type == OpType::ok) {
                finder.on_ack(message.key, op.time);
            } else {
                finder.on_failure(message.key, op.time);
            }
        }
    }
    return finder.finish(history);
}

}  // namespace brokersim::reports
