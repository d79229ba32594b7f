// Appends a plain op to the history. Names get their ids in the order of the general reader.
//
// A check that fails here may leave a part of the op behind. The general reader then refuses the
// same line, which ends the reading.
#include "reports/history_reader.h"
#include "reports/large_arrays.h"

namespace brokersim::reports {

const PlainOp* HistoryReader::scan(std::string_view line, const char* following) {
    Scanned& current = scanned_[line_ % 2];
    if (current.line != line_) {
        // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): a line feed ends it
        current.is_plain = current.op.scan(line.data());
    }
    if (following != nullptr) {
        Scanned& next = scanned_[(line_ + 1) % 2];
        next.line = line_ + 1;
        next.is_plain = next.op.scan(following);
        if (next.is_plain && next.op.type == OpType::invoke) {
            for (const PlainOp::Sent& sent : next.op.sends) {
                prefetch(sent.value);
            }
        }
    }
    return current.is_plain ? &current.op : nullptr;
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
    // The general reader interns the same process first, and may accept what `sim` says.
    if (process_ == Names::sim || (process_ == Names::drain) != (op.kind == OpKind::drain)) {
        return false;
    }
    bool const added = op.kind == OpKind::send   ? add_plain_send(op)
                       : op.kind == OpKind::poll ? add_plain_poll(op)
                                                 : add_plain_drain(op);
    if (added) {
        lines_of_ops_.push_back(line_);
    }
    return added;
}

ValueId HistoryReader::value(PlainOp::Name name) {
    return name.is_text() ? value(name.text()) : history_.names.value(name.number());
}

std::span<const Record> HistoryReader::records(const PlainOp& op, History::Range range) {
    records_.clear();
    make_room(records_, range.count);
    constexpr std::size_t ahead = 16;
    auto const reads = std::span{op.reads}.subspan(range.first, range.count);
    for (std::size_t i = 0; i < reads.size(); ++i) {
        if (i + ahead < reads.size()) {
            prefetch(reads[i + ahead].value);
        }
        push_large(records_, {reads[i].offset, value(reads[i].value)});
    }
    return records_;
}

bool HistoryReader::add_plain_send(const PlainOp& op) {
    mops_.clear();
    for (const PlainOp::Sent& sent : op.sends) {
        push_large(mops_, {history_.names.key(sent.key), value(sent.value), sent.offset});
        if (op.fields.batch == Choice::yes && mops_.back().key != mops_.front().key) {
            return false;
        }
    }
    if (op.type == OpType::invoke) {
        history_.send_invoke(op.time, process_, mops_, op.fields);
    } else {
        history_.send_done(op.time, process_, op.type, mops_, op.fields);
    }
    std::uint32_t number = 0;
    for (const PlainOp::Sent& sent : op.sends) {
        if (sent.record_key) {
            history_.name_record_key(number, *sent.record_key);
        }
        ++number;
    }
    return true;
}

bool HistoryReader::add_plain_poll(const PlainOp& op) {
    history_.begin_poll(op.time, process_, op.type);
    for (const PlainOp::Part& part : op.parts) {
        KeyId const key = part.key ? history_.names.key(*part.key) : no_key;
        if (is_drained(key)) {
            return false;
        }
        history_.add_part({.key = key,
                           .hw = part.hw,
                           .from = part.from,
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

}  // namespace brokersim::reports
