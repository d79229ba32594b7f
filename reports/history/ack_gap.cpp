// One pass over the sends, with a count of waiting messages for each partition.
#include "reports/history/ack_gap.h"

#include <algorithm>
#include <vector>

namespace brokersim::reports {
void GapFinder::on_send(KeyId key, std::int64_t now_ns) {
    Waiting& waiting = of(key);
    waiting.busy_since_ns = waiting.messages++ == 0 ? now_ns : waiting.busy_since_ns;
    waiting.gap_began_ns = waiting.gap_began_ns == absent ? now_ns : waiting.gap_began_ns;
}

void GapFinder::on_ack(KeyId key, std::int64_t now_ns) {
    Waiting& waiting = of(key);
    note(key, waiting.busy_since_ns, now_ns);
    waiting.gap_began_ns = waiting.busy_since_ns = --waiting.messages > 0 ? now_ns : absent;
}

void GapFinder::on_failure(KeyId key, std::int64_t now_ns) {
    Waiting& waiting = of(key);
    note(key, waiting.gap_began_ns, now_ns);
    // The failure shows that the outage lasted through the idle time, too.
    waiting.busy_since_ns = --waiting.messages > 0 ? waiting.gap_began_ns : absent;
}

std::int64_t GapFinder::longest_at(std::int64_t now_ns) const {
    std::int64_t longest = longest_.length_ns();
    for (const Waiting& waiting : partitions_) {
        if (waiting.messages > 0 && waiting.busy_since_ns != absent) {
            longest = std::max(longest, now_ns - waiting.busy_since_ns);
        }
    }
    return longest;
}

AckGap GapFinder::finish(const History& history) {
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

GapFinder::Waiting& GapFinder::of(KeyId key) {
    if (key >= partitions_.size()) {
        partitions_.resize(key + 1);
    }
    return partitions_[key];
}

void GapFinder::note(KeyId key, std::int64_t from_ns, std::int64_t to_ns) {
    if (from_ns != absent && to_ns != absent && to_ns - from_ns > longest_.length_ns()) {
        key_ = key;
        longest_.from_ns = from_ns;
        longest_.to_ns = to_ns;
    }
}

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
        if (op.process >= awaits.size()) {
            awaits.resize(op.process + 1, Choice::unset);
        }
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
