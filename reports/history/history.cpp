// Appends ops to the flat arrays of a history.
#include "reports/history.h"

#include <algorithm>
#include <optional>

namespace brokersim::reports {

namespace {

/// Appends `from` to `pool`; a history may have at most 2^32 - 2 elements per pool.
template <class T>
History::Range append_range(std::vector<T>& pool, std::span<const T> from) {
    History::Range const range{static_cast<std::uint32_t>(pool.size()),
                               static_cast<std::uint32_t>(from.size())};
    if (from.size() == 1) {  // the usual case, for which insert() is slower
        pool.push_back(from.front());
    } else if (!from.empty()) {
        pool.insert(pool.end(), from.begin(), from.end());
    }
    return range;
}

/// How far the producer sequence number in `fields` is ahead of the one in `base`; nullopt if any
/// other field differs or the difference exceeds 32 bits.
std::optional<std::int32_t> sequence_ahead(SendFields base, const SendFields& fields) {
    std::int32_t ahead = 0;
    bool const is_far = __builtin_sub_overflow(fields.sequence, base.sequence, &ahead);
    base.sequence = fields.sequence;
    return is_far || base != fields ? std::nullopt : std::optional{ahead};
}

}  // namespace

History::Op& History::append(OpKind kind, OpType type, std::int64_t time, ProcessId process,
                             Range range) {
    return ops_.emplace_back(Op{.time = time,
                                .process = process,
                                .first = range.first,
                                .count = range.count,
                                .kind = kind,
                                .type = type});
}

[[gnu::flatten]] void History::send_done(std::int64_t time, ProcessId process, OpType type,
                                         std::span<const SendMop> mops, const SendFields& fields) {
    Op& op = append(OpKind::send, type, time, process, append_range(sends_, mops));
    if (fields != SendFields{}) {
        op.details = store(op, fields);
    }
}

std::uint32_t History::store(const Op& send, const SendFields& fields) {
    std::size_t const place = 2 * std::size_t{send.process} + (send.type == OpType::invoke ? 0 : 1);
    if (place >= latest_fields_.size()) {
        latest_fields_.resize(place + 1, none);
    }
    std::uint32_t& latest = latest_fields_[place];
    StoredFields stored{static_cast<std::uint32_t>(fields_.size()), 0};
    std::optional<std::int32_t> const ahead =
        latest == none ? std::nullopt
                       : sequence_ahead(fields_[stored_fields_[latest].base], fields);
    if (!ahead) {
        fields_.push_back(fields);
        has_transactions_ |= fields.transactional == Choice::yes;
    } else if (*ahead == stored_fields_[latest].sequence_ahead) {
        return latest;  // reuse the entry: most completions have the same fields (one attempt)
    } else {
        stored = {stored_fields_[latest].base, *ahead};
    }
    latest = static_cast<std::uint32_t>(stored_fields_.size());
    stored_fields_.push_back(stored);
    return latest;
}

void History::begin_poll(std::int64_t time, ProcessId process, OpType type) {
    append(OpKind::poll, type, time, process).first = static_cast<std::uint32_t>(parts_.size());
}

[[gnu::flatten]] void History::add_part(const PollPart& part, bool has_records) {
    parts_.push_back({.hw = part.hw,
                      .from = part.from,
                      .epoch = part.epoch,
                      .key = part.key,
                      .mop = part.mop,
                      .records = append_range(records_, part.records),
                      .corrupt = append_range(offsets_, part.corrupt),
                      .has_records = has_records});
    ++ops_.back().count;
}

void History::poll_invoke(std::int64_t time, ProcessId process) {
    poll_done(time, process, OpType::invoke, {});
}

void History::poll_done(std::int64_t time, ProcessId process, OpType type,
                        std::span<const PollPart> parts) {
    begin_poll(time, process, type);
    for (const PollPart& part : parts) {
        add_part(part, true);
    }
    if (parts.empty() && empty_part_ == none) {
        empty_part_ = ops_.back().first;
        add_part({.key = no_key, .records = {}, .corrupt = {}}, false);
    } else if (parts.empty()) {
        ops_.back().first = empty_part_;
        ops_.back().count = 1;
    }
}

void History::assign(std::int64_t time, ProcessId process, OpType type, std::span<const KeyId> keys,
                     Choice seek, OpKind kind) {
    append(kind, type, time, process, append_range(lists_, keys)).seek = seek == Choice::yes;
}

void History::group_op(std::int64_t time, ProcessId process, const GroupOp& op) {
    bool const lists_keys = op.kind == OpKind::assign || op.kind == OpKind::subscribe;
    Range const range = op.kind == OpKind::handle
                            ? Range{static_cast<std::uint32_t>(parts_.size()), 0}
                        : lists_keys ? append_range(lists_, op.keys)
                                     : append_range(key_offsets_, op.offsets);
    Op& stored = append(op.kind, op.type, time, process, range);
    stored.seek = op.seek;
    stored.is_transactional = op.is_transactional;
    has_transactions_ |= op.is_transactional;
    Membership const membership{op.generation, op.group, op.member, op.to_latest};
    if (membership != Membership{}) {
        if (memberships_.empty() || memberships_.back() != membership) {
            memberships_.push_back(membership);
        }
        stored.details = static_cast<std::uint32_t>(memberships_.size() - 1);
    }
    if (op.kind == OpKind::handle && op.key != no_key) {
        add_part({.key = op.key, .records = op.records, .corrupt = {}}, true);
    }
}

void History::transaction_op(std::int64_t time, ProcessId process, OpKind kind, OpType type,
                             TextId id) {
    append(kind, type, time, process).details = id;
    has_transactions_ = true;
}

void History::drain(std::int64_t time, const Drain& drain) {
    Op& op = append(OpKind::drain, OpType::ok, time, Names::drain);
    op.key = drain.key;
    op.details = static_cast<std::uint32_t>(drains_.size());
    // Clamp the log start to the high watermark: retention cannot have deleted offsets that the log
    // has not reached.
    drains_.push_back({.start = std::min(drain.start, drain.hw),
                       .hw = drain.hw,
                       .epoch = drain.epoch,
                       .records = append_range(records_, drain.records),
                       .control = append_range(offsets_, drain.control),
                       .corrupt = append_range(offsets_, drain.corrupt),
                       .source = drain.source});
}

History::Op& History::append_fact(OpKind kind, std::int64_t time, const Fact& fact, Range range) {
    Op& op = append(kind, OpType::info, time, Names::sim, range);
    op.details = static_cast<std::uint32_t>(facts_.size());
    facts_.push_back(fact);
    return op;
}

void History::failed_drain(std::int64_t time, KeyId key, std::string_view error) {
    Op& op = append_fact(OpKind::failed_drain, time, {.text = names.text(error)});
    op.process = Names::drain;
    op.type = OpType::fail;
    op.key = key;
}

void History::crash(std::int64_t time, std::uint32_t node, Disk disk) {
    append_fact(OpKind::crash, time, {.node = node}).disk = disk;
}

void History::restart(std::int64_t time, std::uint32_t node, Disk disk) {
    append_fact(OpKind::restart, time, {.node = node}).disk = disk;
}

void History::leader(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t epoch) {
    append_fact(OpKind::leader, time, {.epoch = epoch, .node = node}).key = key;
}

void History::partition(std::int64_t time, std::span<const std::uint32_t> nodes) {
    append(OpKind::partition, OpType::info, time, Names::sim, append_range(lists_, nodes));
}

void History::heal(std::int64_t time, std::span<const std::uint32_t> nodes) {
    append(OpKind::heal, OpType::info, time, Names::sim, append_range(lists_, nodes));
}

void History::hw(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t hw,
                 std::int64_t epoch) {
    append_fact(OpKind::hw, time, {.first = hw, .epoch = epoch, .node = node}).key = key;
}

void History::leo(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t leo,
                  std::int64_t flushed) {
    append_fact(OpKind::leo, time, {.first = leo, .second = flushed, .node = node}).key = key;
}

void History::append_to(Series& series, OpKind kind, std::int64_t time, KeyId key,
                        const Fact& fact) {
    // Limits the delta so that adding it cannot overflow: Fact::second may be offset_max, which
    // leaves room for twice this distance.
    constexpr std::uint32_t distance_max = 1U << 27U;
    std::uint32_t distance = 0;
    if (series.fact >= facts_.size() ||
        __builtin_sub_overflow(fact.first, facts_[series.fact].first, &distance) ||
        distance > distance_max || ahead_of(facts_[series.fact], distance) != fact) {
        series.fact = static_cast<std::uint32_t>(facts_.size());
        facts_.push_back(fact);
        distance = 0;
    }
    Op& op = append(kind, OpType::info, time, Names::sim);
    op.key = key;
    op.first = distance;
    op.details = series.fact;
}

void History::replica(std::int64_t time, const Replica& replica) {
    Fact const bounds{.first = replica.start, .second = replica.hw, .node = replica.node};
    append_fact(OpKind::replica, time, bounds, append_range(entries_, replica.entries)).key =
        replica.key;
}

void History::deleted(std::int64_t time, KeyId key) {
    append_fact(OpKind::deleted, time, {}).key = key;
}

void History::budget_exceeded(std::int64_t time, KeyId key, std::string_view reason) {
    append_fact(OpKind::budget_exceeded, time, {.text = names.text(reason)}).key = key;
}

void History::end(std::int64_t time, KeyId key, std::int64_t start, std::int64_t end,
                  std::int64_t control) {
    append_fact(OpKind::end, time, {.first = start, .second = end, .epoch = control}).key = key;
}

void History::ignored(std::int64_t time, std::string_view name) {
    append_fact(OpKind::ignored, time, {.text = names.text(name)});
}

std::span<const std::uint32_t> History::listed(const Op& op) const {
    return std::span{lists_}.subspan(op.first, op.count);
}

std::span<const ReplicaEntry> History::entries(const Op& op) const {
    return std::span{entries_}.subspan(op.first, op.count);
}

void History::name_record_key(std::uint32_t mop, std::string_view record_key) {
    std::size_t const place = std::size_t{ops_.back().first} + mop;
    record_keys_.resize(std::max(record_keys_.size(), place + 1), no_record_key);
    record_keys_[place] = names.text(record_key);
}

std::span<SendMop> History::rename_sends(const Op& op) {
    return std::span{sends_}.subspan(op.first, op.count);
}

void History::count_only(ValueId value) {
    counted_.resize(std::max<std::size_t>(counted_.size(), value + std::size_t{1}), false);
    counted_[value] = true;
}

void History::set_payload(ValueId name, ValueId payload) {
    while (payloads_.size() <= name) {
        payloads_.push_back(static_cast<ValueId>(payloads_.size()));
    }
    payloads_[name] = payload;
}

void History::reserve(std::size_t sends, std::size_t records) {
    ops_.reserve(2 * sends + records / 8);
    sends_.reserve(2 * sends);
    stored_fields_.reserve(sends);
    parts_.reserve(records / 2);
    records_.reserve(records);
}

}  // namespace brokersim::reports
