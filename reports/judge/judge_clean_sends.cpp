// Rules 11 and 22 in a clean history: the order of each producer's messages, and whole batches.
#include "reports/history/send_fields.h"
#include "reports/judge/judge_clean.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace brokersim::reports {

namespace {

class SendOrder {
public:
    SendOrder(const History& history, std::span<const Fate> fates,
              std::span<const std::int64_t> starts, Findings& findings)
        : history_{history},
          fates_{fates},
          starts_{starts},
          findings_{findings},
          keys_(starts.size()) {}

    bool holds() {
        std::uint32_t position = 0;
        for (const History::Op& op : history_.ops()) {
            if (op.kind == OpKind::send && !holds_for(op, position)) {
                return false;
            }
            ++position;
        }
        return true;
    }

private:
    /// The latest message of one producer in one key.
    struct Latest {
        std::tuple<std::int64_t, std::int64_t, std::uint32_t> number;  // epoch, sequence, index
        std::int64_t offset;
    };
    struct OrderOfKey {
        std::map<std::int64_t, Latest> by_pid;
        std::map<std::int64_t, Latest> by_process;
        std::uint32_t op = none;  // the latest one with a message here, and the offset of that
        std::int64_t offset = 0;
    };

    /// Looks at each send at its first op.
    bool holds_for(const History::Op& op, std::uint32_t position) {
        auto const mops = history_.sends(op);
        const Fate& first = fates_[mops.front().value];
        bool const invokes = op.type == OpType::invoke;
        if (invokes != first.is(Fate::invoked) || first.is(Fate::failed)) {
            return true;
        }
        SendFields const fields = fields_of_send(history_, position, first.op);
        bool const idempotent = fields.idempotent == Choice::yes;
        bool const keeps_order =
            idempotent || (history_.config.max_in_flight == 1 && first.is(Fate::acked));
        return (!idempotent || fields.sequence == absent || follows_by_sequence(op, fields)) &&
               (!keeps_order || mops.size() == 1 || ascends(mops, position)) &&
               (fields.batch != Choice::yes || is_whole(mops));
    }

    /// Rule 11 (a), if the producer also sent in the order of its numbers.
    bool follows_by_sequence(const History::Op& op, const SendFields& fields) {
        bool const has_pid = fields.pid != absent;
        std::int64_t const epoch = fields.epoch == absent ? 0 : fields.epoch;
        std::uint32_t index = 0;
        for (const SendMop& mop : history_.sends(op)) {
            const Fate& fate = fates_[mop.value];
            Latest const next{{epoch, fields.sequence, index++}, fate.offset};
            if (!fate.is(Fate::placed)) {
                continue;
            }
            OrderOfKey& key = keys_[mop.key];
            auto const [entry, is_first] =
                (has_pid ? key.by_pid : key.by_process)
                    .try_emplace(has_pid ? fields.pid : op.process, next);
            if (is_first) {
                continue;
            }
            findings_.look(Code::producer_reorder);
            Latest const before = std::exchange(entry->second, next);
            if (next.number <= before.number || next.offset <= before.offset) {
                return false;
            }
        }
        return true;
    }

    /// Rule 11 (b).
    bool ascends(std::span<const SendMop> mops, std::uint32_t position) {
        for (const SendMop& mop : mops) {
            const Fate& fate = fates_[mop.value];
            if (!fate.is(Fate::placed)) {
                continue;
            }
            OrderOfKey& key = keys_[mop.key];
            std::int64_t const before = std::exchange(key.offset, fate.offset);
            if (std::exchange(key.op, position) == position) {
                findings_.look(Code::producer_reorder);
                if (fate.offset <= before) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Rule 22: no record of the batch is in the log, or all are, in a row, from the log start on.
    bool is_whole(std::span<const SendMop> mops) {
        KeyId const key = mops.front().key;
        std::int64_t const start = starts_[key];
        Fate::Flag const found = start == absent ? Fate::polled : Fate::drained;
        auto const first = std::find_if(mops.begin(), mops.end(), [&](const SendMop& mop) {
            return fates_[mop.value].is(found);
        });
        if (first == mops.end()) {
            return true;
        }
        findings_.look(Code::torn_batch);
        std::int64_t expected = fates_[first->value].offset - (first - mops.begin());
        for (const SendMop& mop : mops) {
            const Fate& fate = fates_[mop.value];
            if (mop.key != key || (fate.is(found) ? fate.offset != expected : expected >= start)) {
                return false;
            }
            ++expected;
        }
        return true;
    }

    const History& history_;
    std::span<const Fate> fates_;
    std::span<const std::int64_t> starts_;
    Findings& findings_;
    std::vector<OrderOfKey> keys_;
};

}  // namespace

[[gnu::flatten]] bool are_sends_in_order(const History& history, std::span<const Fate> fates,
                                         std::span<const std::int64_t> starts, Findings& findings) {
    return SendOrder{history, fates, starts, findings}.holds();
}

}  // namespace brokersim::reports
