// The walk that proves a history clean. A function that returns false declines the history.
#include "reports/judge/judge_clean.h"

#include "reports/history/large_arrays.h"
#include "reports/judge/consumer_positions.h"
#include "reports/judge/taken_offsets.h"

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim::reports {

namespace {

static_assert(anomaly_count == 23, "a new rule about clients needs its condition in this walk");

struct CleanKey {
    TakenOffsets taken;
    std::uint64_t mentions = 0;  // of offsets, with repetitions
    std::int64_t floor = -1;     // the largest offset of an ack or a poll; at least that of rule 10
    const History::StoredDrain* drain = nullptr;
    bool named = false;
};

/// Offsets [first, end) that a consumer passed.
struct Passed {
    KeyId key;
    std::int64_t first;
    std::int64_t end;
};

constexpr auto is_same_message = [](const SendMop& left, const SendMop& right) {
    return left.key == right.key && left.value == right.value;
};

class CleanWalk {
public:
    explicit CleanWalk(const History& history)
        : history_{history},
          keys_(history.names.key_count()),
          open_sends_(history.names.process_count()),
          positions_{history.names.process_count()},
          brokers_{history.names.key_count()},
          findings_{history.names} {
        assign_large(fates_, history.names.value_count(), Fate{});
    }

    std::optional<Judgement> judge() {
        if (!walk() || !is_nothing_skipped() || !check_keys() || !check_messages() ||
            !check_sends()) {
            return std::nullopt;
        }
        judge_brokers(history_, brokers_, acks_, findings_);
        return conclude(std::move(findings_), sums_);
    }

private:
    [[gnu::flatten, gnu::noinline]] bool walk() {
        std::uint32_t position = 0;
        for (const History::Op& op : history_.ops()) {
            prefetch_behind(&op);
            bool const is_clean = op.kind == OpKind::send   ? on_send(op, position)
                                  : op.kind == OpKind::poll ? on_poll(op)
                                                            : on_other(op);
            if (!is_clean) {
                return false;
            }
            ++position;
        }
        sums_.ops = position;
        return true;
    }

    bool on_send(const History::Op& op, std::uint32_t position) {
        auto const mops = history_.sends(op);
        prefetch_behind(mops.data());
        if (mops.size() == 1) {  // the usual send, for which the compiler drops the loops
            return on_send(op, mops.first<1>(), position);
        }
        has_ordered_sends_ = true;
        return !mops.empty() && on_send(op, mops, position);
    }

    template <class Mops>
    bool on_send(const History::Op& op, Mops mops, std::uint32_t position) {
        SendFields const fields = history_.send_fields(op);
        if (fields.sequence != absent || fields.batch == Choice::yes) {
            has_ordered_sends_ = true;
        }
        if (op.type == OpType::invoke) {
            ++open_sends_[op.process];
            return begin_send(mops, fields, position, Fate::invoked);
        }
        const Fate& first = fates_[mops.front().value];
        if (first.key == Fate::unsent) {
            return open_sends_[op.process] == 0 && begin_send(mops, fields, position, 0) &&
                   complete_send(op.type, mops, fields.acks, {none, position});
        }
        const History::Op& invocation = history_.ops()[first.op];
        if (first.is(Fate::completed) || invocation.process != op.process ||
            !std::ranges::equal(mops, history_.sends(invocation), is_same_message)) {
            return false;
        }
        --open_sends_[op.process];
        SendFields const earlier = history_.send_fields(invocation);
        if (fields.attempts != 0) {
            sums_.attempts += std::int64_t{fields.attempts} - std::max(earlier.attempts, 1U);
        }
        return complete_send(op.type, mops, fields.acks == Acks::unset ? earlier.acks : fields.acks,
                             {first.op, position});
    }

    template <class Mops>
    bool begin_send(Mops mops, const SendFields& fields, std::uint32_t position,
                    std::uint16_t flags) {
        ++sums_.send_ops;
        sums_.attempts += std::max(fields.attempts, 1U);
        bool const has_floor = flags == Fate::invoked && history_.config.realtime;
        for (const SendMop& mop : mops) {
            Fate& fate = fates_[mop.value];
            prefetch_behind(&fate);
            if (fate.key != Fate::unsent) {
                return false;
            }
            CleanKey& key = keys_[mop.key];
            key.named = true;
            fate = {has_floor ? key.floor : -1, position, static_cast<std::uint16_t>(mop.key),
                    flags};
        }
        return true;
    }

    template <class Mops>
    bool complete_send(OpType type, Mops mops, Acks given, QuorumAck ops) {
        bool const ok = type == OpType::ok;
        Acks const acks = given == Acks::unset ? history_.config.acks : given;
        std::uint16_t flags = Fate::completed | (type == OpType::fail ? Fate::failed : 0);
        if (ok) {
            if (acks == Acks::zero) {
                return false;
            }
            flags |= acks == Acks::one ? Fate::acked | Fate::lone_copy : Fate::acked;
            if (brokers_.has_log_ends() && acks == Acks::all) {
                push_large(acks_, ops);
            }
        }
        for (SendMop const mop : mops) {
            Fate& fate = fates_[mop.value];
            CleanKey& key = keys_[mop.key];
            fate.op = ops.completed;
            fate.flags |= flags;
            if (key.drain != nullptr) {
                return false;
            }
            if (ok && mop.offset != absent) {
                if (!place(fate, key, mop.offset, Fate::acked_at)) {
                    return false;
                }
                key.floor = std::max(key.floor, mop.offset);
                ++key.mentions;
            }
        }
        return true;
    }

    /// C2, and the floor of C3.
    static bool place(Fate& fate, CleanKey& key, std::int64_t offset, Fate::Flag witness) {
        bool const is_placed = fate.is(Fate::placed);
        fate.flags |= witness;
        if (is_placed) {
            return fate.offset == offset;
        }
        return offset > std::exchange(fate.offset, offset) && key.taken.take(offset);
    }

    bool on_poll(const History::Op& op) {
        for (const History::StoredPart& part : history_.parts(op)) {
            prefetch_behind(&part);
            if (part.key == no_key) {
                if (part.records.count != 0) {
                    return false;
                }
                continue;
            }
            CleanKey& key = keys_[part.key];
            key.named = true;
            if (op.type == OpType::invoke) {
                continue;
            }
            if (part.corrupt.count != 0 || (part.records.count != 0 && !read(op, part, key))) {
                return false;
            }
            if (part.hw != absent) {
                findings_.look(Code::read_above_hw, part.records.count);
                brokers_.on_watermark(part.key, part.hw);
            }
        }
        return true;
    }

    bool read(const History::Op& op, const History::StoredPart& part, CleanKey& key) {
        auto const records = history_.records(part.records);
        std::int64_t& position = positions_.of(op.process, part.key).offset;
        std::int64_t previous = position;
        steps_ += records.size();
        if (previous == absent) {
            steps_ -= part.from == absent ? 1U : 0U;
            previous = (part.from == absent ? records.front().offset : part.from) - 1;
        }
        for (const Record& record : records) {
            Fate& fate = fates_[record.value];
            prefetch_behind(&record);
            if (fate.key != part.key || !place(fate, key, record.offset, Fate::polled) ||
                (record.offset != previous + 1 && !pass({part.key, previous + 1, record.offset}))) {
                return false;
            }
            previous = record.offset;
        }
        position = previous;
        key.mentions += records.size();
        key.floor = std::max(key.floor, previous);
        return op.type == OpType::ok && key.drain == nullptr &&
               (previous < part.hw || part.hw == absent);
    }

    /// Only the whole history shows whether the offsets hold records. Control entries are few in a
    /// row, and the limit keeps is_nothing_skipped() linear.
    [[gnu::noinline]] bool pass(Passed passed) {
        constexpr std::int64_t width_max = 64;
        push_large(passed_, passed);
        return passed.first < passed.end && passed.end - width_max <= passed.first;
    }

    [[gnu::noinline]] bool on_drain(const History::Op& op) {
        const History::StoredDrain& drain = history_.drain_of(op);
        CleanKey& key = keys_[op.key];
        if (std::exchange(key.drain, &drain) != nullptr || drain.corrupt.count != 0 ||
            drain.start == absent || drain.hw == absent || drain.source == DrainSource::vanished) {
            return false;
        }
        for (const Record& record : history_.records(drain.records)) {
            Fate& fate = fates_[record.value];
            prefetch_behind(&record);
            prefetch_behind(&fate);
            if (fate.key != op.key || fate.is(Fate::drained) || record.offset < drain.start ||
                record.offset >= drain.hw || !place(fate, key, record.offset, Fate::drained)) {
                return false;
            }
        }
        key.mentions += std::uint64_t{drain.records.count} + drain.control.count;
        findings_.look(Code::read_above_hw, drain.records.count);
        if (drain.source != DrainSource::oracle) {
            brokers_.on_watermark(op.key, drain.hw);
        }
        return true;
    }

    [[gnu::noinline]] void on_assign(const History::Op& op) {
        for (KeyId const key : history_.listed(op)) {
            keys_[key].named = true;
        }
        if (op.type == OpType::ok || op.type == OpType::info) {
            positions_.keep_only(op.process, history_.listed(op), op.seek);
        }
    }

    bool on_other(const History::Op& op) {
        if (op.key != no_key) {
            keys_[op.key].named = true;
        }
        switch (op.kind) {
            case OpKind::leo:
            case OpKind::hw:
            case OpKind::replica:
                brokers_.on_broker_op(op.kind);
                return true;
            case OpKind::drain:
                return on_drain(op);
            case OpKind::assign:
            case OpKind::subscribe:
                on_assign(op);
                return true;
            case OpKind::end:
            case OpKind::ignored:
                ++sums_.ignored;
                return true;
            case OpKind::crash:
            case OpKind::restart:
            case OpKind::leader:
            case OpKind::partition:
            case OpKind::heal:
            case OpKind::failed_drain:
                return true;
            case OpKind::budget_exceeded:
                return !history_.excuses(op);
            case OpKind::deleted:
            case OpKind::send:
            case OpKind::poll:
                break;
        }
        return false;
    }

    /// Before check_keys(), which also takes the offsets of control entries.
    bool is_nothing_skipped() {
        for (const Passed& passed : passed_) {
            for (std::int64_t offset = passed.first; offset < passed.end; ++offset) {
                if (offset < 0 || keys_[passed.key].taken.has(offset)) {
                    return false;
                }
            }
        }
        findings_.look(Code::poll_nonmonotonic, steps_);
        findings_.look(Code::poll_skip, steps_);
        return true;
    }

    bool check_keys() {
        for (CleanKey& key : keys_) {
            if (key.drain != nullptr && !check_drain(*key.drain, key.taken)) {
                return false;
            }
            Extent extent{.count = key.mentions};
            if (key.mentions != 0) {
                extent.widen(key.taken.lowest());
                extent.widen(key.taken.highest());
            }
            std::uint64_t const slots = extent.is_dense() ? extent.width() : key.taken.count();
            findings_.look(Code::corrupt_record, slots);
            findings_.look(Code::inconsistent_offset, slots);
            sums_.keys += key.named ? 1 : 0;
            sums_.drained += key.drain != nullptr ? 1 : 0;
            starts_.push_back(key.drain != nullptr ? key.drain->start : absent);
        }
        return true;
    }

    /// Its records and control entries have distinct offsets in [S, H), so their number shows
    /// whether there is a gap.
    bool check_drain(const History::StoredDrain& drain, TakenOffsets& taken) {
        for (std::int64_t const offset : history_.offsets(drain.control)) {
            if (offset < 0 || offset < drain.start || offset >= drain.hw || !taken.take(offset)) {
                return false;
            }
        }
        if (!history_.config.contiguous || drain.source == DrainSource::oracle) {
            return true;
        }
        findings_.look(Code::offset_gap, history_.config.unknown.control == Choice::yes ? 0 : 1);
        return drain.start + drain.records.count + drain.control.count == drain.hw;
    }

    bool check_messages() {
        // By flags: of keys without a drain, and with one.
        std::array<std::uint32_t, 2 * Fate::drained> undrained{};
        std::array<std::uint32_t, 2 * Fate::drained> drained{};
        ValueId value = 0;
        for (const Fate& fate : fates_) {
            prefetch_behind(&fate);
            if (history_.is_counted(value)) {
                return false;
            }
            if ((fate.flags & (Fate::acked | Fate::drained)) == (Fate::acked | Fate::drained)) {
                ++drained[fate.flags];
            } else if (fate.key != Fate::unsent) {
                if (!check_message(value, fate)) {
                    return false;
                }
                ++(starts_[fate.key] == absent ? undrained : drained)[fate.flags];
            }
            ++value;
        }
        for (std::size_t flags = 0; flags < drained.size(); ++flags) {
            Fate const fate{.flags = static_cast<std::uint16_t>(flags)};
            if (undrained[flags] != 0) {
                count(fate, Fate::polled, undrained[flags]);
            }
            if (drained[flags] != 0) {
                count(fate, Fate::drained, drained[flags]);
            }
        }
        return sums_.acked != 0;
    }

    /// C5.
    bool check_message(ValueId value, const Fate& fate) {
        std::int64_t const start = starts_[fate.key];
        if (fate.is(Fate::failed)) {
            return !fate.is(Fate::visible);
        }
        if (fate.is(start == absent ? Fate::polled : Fate::drained)) {
            if (!fate.is(Fate::acked)) {
                findings_.add(Code::recovered,
                              {findings_.key(fate.key), findings_.value("value", value)});
            }
            return true;
        }
        return fate.is(Fate::placed) ? fate.offset < start && !fate.is(Fate::lone_copy)
                                     : !fate.is(Fate::acked);
    }

    /// The sums and the looks of so many messages. found: the flag of those in the log.
    void count(const Fate& fate, Fate::Flag found, std::uint32_t messages) {
        bool const realtime = history_.config.realtime;
        bool const acked = fate.is(Fate::acked);
        bool const visible = fate.is(Fate::visible);
        auto const look = [&](Code code, bool looks) {
            findings_.look(code, looks ? messages : 0);
        };
        look(Code::lost_acked, acked);
        look(Code::duplicate, visible);
        look(Code::aborted_read, fate.is(Fate::failed));
        look(Code::phantom, visible);
        look(Code::wrong_partition, visible);
        look(Code::read_before_send, realtime && visible);
        look(Code::ack_offset_mismatch, visible && fate.is(Fate::acked_at));
        look(Code::realtime_reorder, realtime && fate.is(Fate::invoked) && fate.is(Fate::placed));
        look(Code::read_then_lost, visible && found == Fate::drained);
        sums_.sends += messages;
        (acked                   ? sums_.acked
         : fate.is(Fate::failed) ? sums_.failed
                                 : sums_.indeterminate) += messages;
        if (fate.is(found)) {
            sums_.records += messages;
            sums_.unique += messages;
            (acked ? sums_.acked_found : sums_.recovered) += messages;
        } else if (acked) {
            sums_.below_start += messages;
        }
    }

    bool check_sends() {
        return !has_ordered_sends_ || are_sends_in_order(history_, fates_, starts_, findings_);
    }

    const History& history_;
    std::vector<Fate> fates_;  // by value
    std::vector<CleanKey> keys_;
    std::vector<std::int64_t> starts_;       // by key: S, or absent without a drain
    std::vector<std::uint32_t> open_sends_;  // by process: how many
    ConsumerPositions positions_;
    BrokerEvidence brokers_;
    std::vector<Passed> passed_;
    std::vector<QuorumAck> acks_;
    std::uint64_t steps_ = 0;  // records that follow a position: the looks of rules 12 and 13
    bool has_ordered_sends_ = false;  // rule 11 or 22 may look at a send
    Findings findings_;
    Sums sums_;
};

}  // namespace

std::optional<Judgement> judge_clean(const History& history) {
    if (history.config.compacted || history.names.key_count() > Fate::unsent) {
        return std::nullopt;
    }
    return CleanWalk{history}.judge();
}

}  // namespace brokersim::reports
