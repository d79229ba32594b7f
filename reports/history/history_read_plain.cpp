// Appends a plain op to the history. Names get their ids in the order of the general reader.
//
// A check that fails here may leave a part of the op behind. The general reader then refuses the
// same line, which ends the reading.
#include "reports/history/decimal.h"
#include "reports/history/history_reader.h"
#include "reports/history/short_text.h"

namespace brokersim::reports {

[[gnu::flatten]] void HistoryReader::read_plain_lines(TextLines& lines) {
    for (std::string_view text = lines.peek(); !text.empty(); text = lines.peek()) {
        auto const [count, declined] = scan(text);
        reserve_ahead();
        for (const PlainOp& op : std::span{scanned_}.first(count)) {
            if (!read_plain_op(op)) {
                return;
            }
            lines_of_ops_.push_back(++line_);
            lines.skip_through(op.line_feed);
        }
        if (declined) {
            return;
        }
    }
}

HistoryReader::Scanned HistoryReader::scan(std::string_view lines) {
    const char* line = lines.data();
    std::size_t count = 0;
    for (; count < scanned_.size() && line != lines.data() + lines.size(); ++count) {
        PlainOp& op = scanned_[count];
        if (!op.scan(line)) {
            return {count, true};
        }
        if (op.type == OpType::invoke) {
            for (const PlainOp::Sent& sent : op.sends) {
                prefetch(sent.value);
            }
        }
        line = op.line_feed + 1;
    }
    return {count, false};
}

/// Reserves memory for the number of ops that the header declares, which avoids repeated
/// reallocation. Trusts that number only once 1/64 of the ops have been read.
void HistoryReader::reserve_ahead() {
    constexpr std::size_t believed_times = 64;
    std::size_t const ops = history_.ops().size();
    if (ops + scanned_.size() <= history_.ops().capacity() ||
        ops_promised_ <= std::ssize(history_.ops())) {
        return;
    }
    auto const promised = static_cast<std::size_t>(ops_promised_);
    if (promised <= believed_times * ops) {
        history_.reserve((promised + 1) / 2, promised);
    }
}

void HistoryReader::prefetch(PlainOp::Name value) const {
    if (value.is_text()) {
        history_.names.prefetch_value(value.text());
    }
}

bool HistoryReader::read_plain_op(const PlainOp& op) {
    if (op.pos != absent && op.pos != static_cast<std::int64_t>(lines_of_ops_.size())) {
        return false;
    }
    process_ = op.process.is_text() ? history_.names.process(op.process.text())
                                    : history_.names.process(op.process.number());
    // Interning the process is harmless even if the fast path rejects the op below: the general
    // reader would intern it first too, so both assign the same ids.
    bool const is_client = process_ != Names::sim && process_ != Names::drain;
    if (op.kind == OpKind::send) {
        return is_client && add_plain_send(op);
    }
    if (op.kind == OpKind::poll) {
        return is_client && add_plain_poll(op);
    }
    if (op.kind == OpKind::drain) {
        return process_ == Names::drain && add_plain_drain(op);
    }
    if (process_ == Names::sim) {
        add_plain_broker_op(op);
    }
    return process_ == Names::sim;
}

/// Many recorders send a number and read it back as text: 5 and "5" are one value.
ValueId HistoryReader::value(std::string_view text) {
    bool const negative = text.starts_with('-');
    auto const number = parse_decimal(text.substr(negative ? 1 : 0), number_max);
    if (!number || (negative && *number == 0)) {
        return history_.names.value(text);
    }
    return history_.names.value(negative ? -*number : *number);
}

KeyId HistoryReader::key(std::string_view text) {
    if (last_key_ == no_key || !is_same_text(history_.names.key_text(last_key_), text)) {
        last_key_ = history_.names.key(text);
    }
    return last_key_;
}

ValueId HistoryReader::value(PlainOp::Name name) {
    return name.is_text() ? value(name.text()) : history_.names.value(name.number());
}

std::span<const Record> HistoryReader::records(const PlainOp& op, History::Range range) {
    records_.clear();
    constexpr std::size_t ahead = 16;
    auto const reads = std::span{op.reads}.subspan(range.first, range.count);
    for (std::size_t i = 0; i < reads.size(); ++i) {
        if (i + ahead < reads.size()) {
            prefetch(reads[i + ahead].value);
        }
        records_.push_back({reads[i].offset, value(reads[i].value)});
    }
    return records_;
}

bool HistoryReader::add_plain_send(const PlainOp& op) {
    auto const mop_of = [this](const PlainOp::Sent& sent) {
        return SendMop{key(sent.key), value(sent.value), sent.offset};
    };
    auto const append = [&](std::span<const SendMop> mops) {
        if (op.type == OpType::invoke) {
            history_.send_invoke(op.time, process_, mops, op.fields);
        } else {
            history_.send_done(op.time, process_, op.type, mops, op.fields);
        }
        for (std::uint32_t number = 0; number < mops.size(); ++number) {
            if (PlainOp::is_given(op.sends[number].record_key)) {
                history_.name_record_key(number, op.sends[number].record_key);
            }
        }
    };
    if (op.sends.size() == 1) {  // the usual send, for which the compiler drops the loops
        SendMop const mop = mop_of(op.sends.front());
        append({&mop, 1});
        return true;
    }
    mops_.clear();
    for (const PlainOp::Sent& sent : op.sends) {
        mops_.push_back(mop_of(sent));
        if (mops_.back().key != mops_.front().key && op.fields.batch == Choice::yes) {
            return false;
        }
    }
    append(mops_);
    return true;
}

bool HistoryReader::add_plain_poll(const PlainOp& op) {
    history_.begin_poll(op.time, process_, op.type);
    for (const PlainOp::Part& part : op.parts) {
        KeyId const key = PlainOp::is_given(part.key) ? this->key(part.key) : no_key;
        if (is_drained(key)) {
            return false;
        }
        history_.add_part({.key = key,
                           .hw = unless_negative(part.hw),
                           .from = unless_negative(part.from),
                           .epoch = part.epoch,
                           .records = records(op, part.records),
                           .corrupt = {},
                           .mop = part.mop},
                          part.has_records);
    }
    return true;
}

bool HistoryReader::add_plain_drain(const PlainOp& op) {
    KeyId const key = history_.names.key(op.key);
    if (is_drained(key)) {
        return false;
    }
    mark_drained(key);
    history_.drain(op.time, {.key = key,
                             .start = op.start,
                             .hw = op.hw,
                             .records = records(op, op.records),
                             .control = op.control,
                             .corrupt = {},
                             .epoch = op.fields.epoch});
    return true;
}

void HistoryReader::add_plain_broker_op(const PlainOp& op) {
    if (op.kind == OpKind::hw) {
        history_.hw(op.time, key(op.key), op.node, op.hw, op.fields.epoch);
    } else {
        history_.leo(op.time, key(op.key), op.node, op.leo, op.flushed);
    }
}

}  // namespace brokersim::reports
