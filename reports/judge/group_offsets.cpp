// Builds the register of each key from a group's calls, and checks reads against it.
#include "reports/judge/group_offsets.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

using Author = OffsetWrite::Author;

/// The origin of a member that begins at the offset of this write.
Origin origin_of(const OffsetWrite& write) {
    bool const by_member = write.author == Author::member;
    return {.skip = {by_member ? Cause::committed_early : Cause::moved_by_administrator, write.op},
            .rewind = {Cause::rewound, write.op},
            .rewound_at = !by_member || write.goes_back ? write.op : 0};
}

}  // namespace

GroupOffsets::GroupOffsets(const Tables& tables, const ReadableLogs& logs,
                           const ConsumerGroup& group, Findings& findings)
    : tables_{tables}, history_{tables.history}, logs_{logs}, group_{group}, findings_{findings} {
    // A call without an invocation may be visible before its line, but not before the previous
    // commit or deletion of its process has ended.
    std::map<ProcessId, std::uint32_t> previous;
    std::vector<std::pair<const Call*, std::uint32_t>> writes;  // each with that position
    for (const Call& call : group.calls) {
        const History::Op& op = history_.ops()[call.last_op()];
        if (op.kind == OpKind::commit || op.kind == OpKind::delete_group) {
            std::uint32_t const earliest = std::exchange(previous[op.process], call.last_op());
            writes.emplace_back(&call, call.invoked != none ? call.invoked : earliest);
        }
    }
    if (group.has_transactions) {
        std::ranges::stable_sort(writes, {}, [&](auto& write) { return end_of(*write.first); });
    }
    for (const auto& [written, visible_from] : writes) {
        const Call& call = *written;
        const History::Op& op = history_.ops()[call.last_op()];
        OpType const outcome = tables.outcome_of(call);
        if (op.kind == OpKind::commit) {
            knows_commits_ |= tables.roster.roles()[op.process].consumes;
            add_commit(call, visible_from);
        } else if (outcome != OpType::fail) {
            deletions_.push_back({.op = call.last_op(),
                                  .visible_from = visible_from,
                                  .invoked = call.began(),
                                  .acknowledged = outcome == OpType::ok ? call.completed : none,
                                  .author = Author::administrator,
                                  .may_reset = true});
        }
    }
    knows_commits_ &= !has_blind_commit_ && history_.config.unknown.commits != Choice::yes;
    for (auto& [key, partition] : partitions_) {
        catch_up(partition);
        partition.writes.seal();
    }
}

std::uint32_t GroupOffsets::end_of(const Call& call) const {
    if (!history_.ops()[call.began()].is_transactional || tables_.outcome_of(call) != OpType::ok) {
        return call.last_op();
    }
    std::uint32_t const index = tables_.pairing.transaction_of(call.began());
    const Transaction& transaction = tables_.pairing.transactions[index];
    return std::max(call.last_op(), transaction.status == Status::acked
                                        ? transaction.last_op
                                        : tables_.visibilities[index].first_read);
}

void GroupOffsets::add_commit(const Call& call, std::uint32_t visible_from) {
    OpType const outcome = tables_.outcome_of(call);
    if (outcome == OpType::fail) {
        return;
    }
    const History::Op& op = history_.ops()[call.last_op()];
    auto const asked = history_.key_offsets(history_.ops()[call.began()]);
    auto const answered = offsets_of(history_, call);
    has_blind_commit_ |= answered.empty() && outcome == OpType::info;
    if (op.is_transactional) {
        std::uint32_t const commit =
            tables_.pairing.transactions[tables_.pairing.transaction_of(call.began())]
                .commit_invoked;
        visible_from = commit == none ? visible_from : commit;
    }
    OffsetWrite write{.op = call.last_op(),
                      .visible_from = visible_from,
                      .invoked = call.began(),
                      .acknowledged = outcome == OpType::ok ? end_of(call) : none,
                      .author = tables_.roster.roles()[op.process].consumes
                                    ? Author::member
                                    : Author::administrator};
    for (const KeyOffset& entry : answered) {
        write.offset = entry.offset;
        add_write(entry.key, write);
    }
    if (std::ranges::equal(asked, answered)) {
        return;
    }
    write.acknowledged = none;
    for (const KeyOffset& entry : asked) {
        if (std::ranges::find(answered, entry) == answered.end()) {
            write.offset = entry.offset;
            add_write(entry.key, write);
        }
    }
}

void GroupOffsets::add_write(KeyId key, OffsetWrite write) {
    Partition& partition = partitions_[key];
    catch_up(partition);
    const OffsetWrite* const before = partition.writes.latest(write.op);
    write.goes_back = before != nullptr && write.offset < before->offset;
    // Clients report the answer to an asynchronous commit late, so a former owner's line may follow
    // that of its successor. Only an invocation could show that it really came second.
    if (write.goes_back && write.author == Author::member && write.invoked == write.op &&
        history_.ops()[before->op].process != history_.ops()[write.op].process) {
        write.invoked = write.visible_from;
    }
    const KeyTable& table = tables_.keys[key];
    write.may_reset = (table.drained() ? write.offset < table.start : history_.config.retention) ||
                      (write.author == Author::administrator &&
                       write.offset > logs_.end_before(key, write.invoked));
    partition.first_commit = std::min(partition.first_commit, write.acknowledged);
    partition.writes.add(write);
}

void GroupOffsets::catch_up(Partition& partition) const {
    for (; partition.deletions < deletions_.size(); ++partition.deletions) {
        partition.writes.add(deletions_[partition.deletions]);
    }
}

GroupOffsets::Partition& GroupOffsets::sealed(KeyId key) {
    auto const [at, is_new] = partitions_.try_emplace(key);
    if (is_new) {
        catch_up(at->second);
        at->second.writes.seal();
    }
    return at->second;
}

bool GroupOffsets::has_committed(KeyId key, std::uint32_t before) const {
    auto const found = partitions_.find(key);
    return found != partitions_.end() && found->second.first_commit < before;
}

Origin GroupOffsets::explain(KeyId key, OffsetRead given, Source source, Progress progress) {
    // A commit returns before its markers are written, and only a stable read waits for them.
    if (group_.has_transactions && history_.ops()[given.ended].reads_uncommitted) {
        given.began = 0;
    }
    // Without real-time order, any write may precede the read and none must.
    bool const realtime = history_.config.realtime;
    OffsetRead const read = realtime ? given : OffsetRead{given.low, given.high, 0, none};
    std::uint32_t const op = given.ended;
    Partition& partition = sealed(key);
    bool const is_first = !std::exchange(partition.is_read, true);
    if (realtime) {
        for (Code const code : {Code::commit_lost, Code::phantom_offset}) {
            findings_.look(code);
        }
        findings_.look(Code::deletion_lost, deletions_.empty() ? 0 : 1);
    }
    if (source != Source::reset) {
        if (const OffsetWrite* const write = partition.writes.find_current(read)) {
            return origin_of(*write);
        }
    }
    if (auto const reset = implied_reset(key, given, source, progress)) {
        return *reset;
    }
    bool const is_started = progress == Progress::has_received;
    Origin const unknown{
        .skip = {is_started || !realtime ? Cause::unexplained : Cause::late_start, op}};
    if (partition.writes.latest(read.began) == nullptr) {
        if (is_first) {
            partition.inherited = read;
        }
        if (source == Source::reset || may_be_inherited(partition, read) ||
            (source == Source::poll &&
             (read.low == 0 || read.high >= logs_.end_before(key, group_.calls.front().began())))) {
            return unknown;
        }
    }
    const KeyTable& table = tables_.keys[key];
    bool const may_be_lost = tables_.roster.offsets_lost() < op &&
                             (read.high == OffsetWrite::unset || source != Source::answer ||
                              partition.writes.was_written(read) || partition.inherited);
    // Brokers drop the offsets of a deleted topic, and a log that lost records resets its readers.
    if (may_be_lost || table.deleted != none ||
        (table.first_budget < op && source != Source::answer)) {
        return {{Cause::legal_loss, op}, {Cause::legal_loss, op}, op};
    }
    if (!realtime || (!knows_commits_ && !is_first)) {
        return unknown;
    }
    report(key, read, partition);
    return {{Cause::broker, op}, {Cause::broker, op}, op};
}

/// A member that finds no offset, or one out of range, begins at the start or the end of the log.
std::optional<Origin> GroupOffsets::implied_reset(KeyId key, const OffsetRead& read, Source source,
                                                  Progress progress) {
    std::uint32_t const op = read.ended;
    const OffsetRegister& writes = sealed(key).writes;
    // Whichever commit counts, the coordinator took it no earlier than the last acknowledged one.
    const OffsetWrite* write = writes.latest(read.began);
    bool const may_be_gone =
        write != nullptr && may_have_expired(history_, write->visible_from, op);
    if (source == Source::answer) {
        return may_be_gone && read.high == OffsetWrite::unset ? std::optional{Origin{}}
                                                              : std::nullopt;
    }
    write = may_be_gone ? write : writes.find_resetting(read);
    if (write == nullptr) {
        return std::nullopt;
    }
    if (source == Source::reset || read.low == 0) {
        bool const goes_back = progress == Progress::has_received && has_committed(key, op);
        return Origin{{Cause::expired, op}, {Cause::reset_to_earliest, op}, goes_back ? op : 0};
    }
    if (read.high >= logs_.end_before(key, write->invoked)) {
        return Origin{.skip = {Cause::reset_to_latest, op}};
    }
    return std::nullopt;
}

bool GroupOffsets::may_be_inherited(const Partition& partition, const OffsetRead& read) {
    const std::optional<OffsetRead>& first = partition.inherited;
    return read.high == OffsetWrite::unset ||
           (first && read.low <= first->high && first->low <= read.high);
}

void GroupOffsets::report(KeyId key, const OffsetRead& read, const Partition& partition) {
    const OffsetWrite* const latest = partition.writes.latest(read.began);
    std::vector<Field> fields{findings_.key(key), findings_.group(group_.name),
                              findings_.process(history_.ops()[read.ended].process),
                              Findings::number("op", read.ended),
                              Findings::number("offset", read.high)};
    bool const is_stale =
        latest != nullptr && (latest->offset == OffsetWrite::unset || read.high < latest->offset ||
                              partition.writes.was_written(read));
    if (!is_stale) {
        findings_.add(Code::phantom_offset, fields);
        return;
    }
    if (latest->offset != OffsetWrite::unset) {
        fields.push_back(Findings::number("committed", latest->offset));
    }
    fields.push_back(Findings::number("acknowledged", latest->op));
    findings_.add(latest->offset == OffsetWrite::unset ? Code::deletion_lost : Code::commit_lost,
                  fields);
}

}  // namespace brokersim::reports
