// Maps each kind of report to the ops of consumer groups.
#include "sim/live/member_log.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {

using reports::OpKind;
using reports::OpType;

MemberLog::MemberLog(const Setting& setting, Observations& observations,
                     const EarlierRounds& earlier, const Names& names, const MemberConfig& config)
    : setting_{setting},
      observations_{observations},
      earlier_{earlier},
      process_{setting.recorder.history().names.process(names.process)},
      group_{names.group.empty() ? reports::History::none
                                 : setting.recorder.history().names.text(names.group)},
      transactional_id_{setting.recorder.history().names.text(names.transactional_id)},
      commit_{config.commit},
      reset_{config.offset_reset} {}

void MemberLog::take(const MemberReport& report) {
    using enum MemberReport::Kind;
    switch (report.kind) {
        case subscribed:
            record({OpKind::subscribe}, report.entries);
            break;
        case joining:
            if (!std::exchange(is_joining_, true)) {
                record({OpKind::join, OpType::invoke});
            }
            break;
        case join_answered:
            if (is_joining_) {
                join_answered_ = observations_.reserve(setting_.now_ns());
            }
            break;
        case assigned:
        case revoked:
            on_assignment(report);
            break;
        case fetching:
            record({OpKind::committed, OpType::invoke});
            break;
        case fetched:
            record({OpKind::committed}, report.entries);
            begin_at(report.entries);
            break;
        case reset:
            record({.kind = OpKind::reset, .to_latest = reset_ == OffsetReset::latest},
                   report.entries);
            begin_at(report.entries);
            break;
        case polled:
            on_polled(report.entries.front());
            break;
        case corrupt:
            observations_.polled(setting_.now_ns(), process_,
                                 {.key = setting_.recorder.key(report.entries.front().partition),
                                  .corrupt = {&report.entries.front().offset, 1}});
            break;
        case handled:
            on_handled(report.entries.front());
            break;
        case committing:
            committing_ = report.entries;
            record({OpKind::commit, OpType::invoke}, committing_);
            break;
        case committed:
            end_commit(OpType::ok, report.generation);
            break;
        case recommitted:  // an earlier attempt may still be on its way
            end_commit(OpType::ok, report.generation);
            record({OpKind::commit, OpType::invoke}, report.entries);
            record({OpKind::commit, OpType::info}, report.entries);
            break;
        case commit_failed:  // the error hides the outcome of earlier attempts
            end_commit(OpType::info);
            break;
        case closed:
            has_closed_ = true;
            break;
        case called:
            on_call(report);
            break;
        case troubled:
        case end_held:
        case end_delivered:
            break;
    }
}

void MemberLog::on_call(const MemberReport& report) {
    std::int64_t const time = setting_.now_ns();
    if (report.op == OpKind::commit) {
        offsets_sent_ = report.entries;
        record({.kind = report.op,
                .type = report.type,
                .generation = report.generation,
                .is_transactional = true},
               report.entries);
        return;
    }
    if (report.op == OpKind::send) {
        const MemberEntry& sent = report.entries.front();
        reports::SendMop const mop{setting_.recorder.key(sent.partition), record_of(sent).value,
                                   reports::unless_negative(sent.offset)};
        observations_.add([time, mop, process = process_, type = report.type](auto& history) {
            history.send_done(time, process, type, {&mop, 1});
        });
        return;
    }
    bool const inits = report.op == OpKind::init_transactions;
    observations_.add([time, process = process_, op = report.op, type = report.type,
                       id = inits ? transactional_id_ : reports::History::none](auto& history) {
        history.transaction_op(time, process, op, type, id);
    });
    if (report.op == OpKind::begin_transaction) {
        transaction_ = MemberPhase::handling;
    } else if (report.type == OpType::invoke) {
        transaction_ = inits ? MemberPhase::joining : MemberPhase::committing;
    } else {
        transaction_ = MemberPhase::any;
        has_started_ |= group_ == reports::History::none;
        transactions_ended_ += inits ? 0 : 1;
        for (const MemberEntry& entry : std::exchange(offsets_sent_, {})) {
            if (report.op == OpKind::commit_transaction) {
                owned_[entry.partition].finished = entry.offset;
            }
        }
    }
}

void MemberLog::on_exit() {
    if (group_ == reports::History::none) {
        return;
    }
    if (!committing_.empty()) {
        end_commit(OpType::info);
    }
    if (std::exchange(is_joining_, false)) {
        record({OpKind::join, OpType::info});
    }
    record({OpKind::leave, has_closed_ ? OpType::ok : OpType::info});
    owned_.clear();
}

bool MemberLog::is_in(MemberPhase phase) const {
    if (commit_ == CommitMode::transaction && phase != MemberPhase::any) {
        return phase == transaction_ || (phase == MemberPhase::joining && is_joining_);
    }
    switch (phase) {
        case MemberPhase::any:
            return true;
        case MemberPhase::joining:
            return is_joining_;
        case MemberPhase::handling:
            return unhandled_ > 0 && (committing_.empty() || commit_ == CommitMode::automatic);
        case MemberPhase::committing:
            return !committing_.empty();
        case MemberPhase::syncing:  // librdkafka does not show it
            break;
    }
    return false;
}

std::optional<std::int64_t> MemberLog::finished_below(std::uint32_t partition) const {
    auto const found = owned_.find(partition);
    return found == owned_.end() ? std::nullopt : found->second.finished;
}

void MemberLog::on_assignment(const MemberReport& report) {
    reports::GroupOp op{OpKind::assign};
    if (report.kind == MemberReport::Kind::assigned) {
        op.generation = reports::unless_negative(report.generation);
        if (!report.text.empty()) {
            op.member = setting_.recorder.history().names.text(report.text);
        }
        if (std::exchange(is_joining_, false)) {
            observations_.of_group(
                join_answered_ ? *join_answered_ : observations_.reserve(setting_.now_ns()),
                process_,
                {.kind = OpKind::join,
                 .group = group_,
                 .generation = op.generation,
                 .member = op.member});
            join_answered_.reset();
        }
        has_started_ = true;
    }
    record(op, report.entries);
    std::map<std::uint32_t, Position> owned;
    for (const MemberEntry& entry : report.entries) {
        owned[entry.partition] = owned_[entry.partition];
    }
    owned_ = std::move(owned);
}

void MemberLog::begin_at(const std::vector<MemberEntry>& positions) {
    for (const MemberEntry& entry : positions) {
        if (entry.offset >= 0) {
            owned_[entry.partition] = {entry.offset, entry.offset};
        }
    }
}

void MemberLog::on_polled(const MemberEntry& record) {
    ++unhandled_;
    if (earlier_.wrote(record.message)) {
        return;
    }
    std::int64_t const from = std::exchange(owned_[record.partition].recorded, record.offset + 1);
    reports::Record const read = record_of(record);
    observations_.polled(
        setting_.now_ns(), process_,
        {.key = setting_.recorder.key(record.partition), .from = from, .records = {&read, 1}});
}

void MemberLog::on_handled(const MemberEntry& entry) {
    if (commit_ != CommitMode::transaction) {
        --unhandled_;
        owned_[entry.partition].finished = entry.offset + 1;
    }
    if (earlier_.wrote(entry.message)) {
        return;
    }
    reports::Record const read = record_of(entry);
    record({.kind = OpKind::handle,
            .key = setting_.recorder.key(entry.partition),
            .records = {&read, 1}});
}

void MemberLog::end_commit(OpType type, std::int64_t generation) {
    record(
        {.kind = OpKind::commit, .type = type, .generation = reports::unless_negative(generation)},
        std::exchange(committing_, {}));
}

void MemberLog::record(reports::GroupOp op, const std::vector<MemberEntry>& entries) {
    bool const lists_keys = op.kind == OpKind::subscribe || op.kind == OpKind::assign;
    std::vector<reports::KeyId> keys;
    std::vector<reports::KeyOffset> offsets;
    for (const MemberEntry& entry : entries) {
        reports::KeyId const key = setting_.recorder.key(entry.partition);
        if (lists_keys) {
            keys.push_back(key);
        } else {
            offsets.push_back({key, entry.offset});
        }
    }
    op.group = group_;
    op.keys = keys;
    op.offsets = offsets;
    observations_.of_group(setting_.now_ns(), process_, op);
}

reports::Record MemberLog::record_of(const MemberEntry& entry) const {
    const MessageIdentity& message = entry.message;
    return {entry.offset, message.client == 0
                              ? setting_.recorder.unreadable(message.run, message.sequence)
                              : setting_.recorder.message(message)};
}

}  // namespace brokersim
