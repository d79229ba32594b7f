// The right answer to a look-up, by the committed log and what producers wrote.
#include "sim/oracle/invariants/offset_lookups.h"

#include "sim/oracle/post_mortem/step.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;

namespace {

bool agree_at(LogIndex index, const InfoLog& one, const InfoLog& other) {
    return one.at(index) != nullptr && other.at(index) != nullptr &&
           one.at(index)->chain == other.at(index)->chain;
}

bool moves_start(const InfoLog& log, LogIndex index) {
    const EntryInfo* const before = log.at(index.previous());
    const EntryInfo* const entry = log.at(index);
    return before != nullptr && entry != nullptr && before->log_start != entry->log_start;
}

/// A look-up has found the batch at this index, and a wrong record or timestamp in it.
Mechanisms wrong_in_batch(const broker::Replica& leader, LogIndex index, bool is_too_early) {
    Mechanisms found{Mechanism::wrong_answer_by_time};
    found.add_if(is_too_early, Mechanism::wrong_record_of_batch);
    const broker::raft::Log& log = leader.raft().log();
    if (index <= log.start() || index > log.last_index()) {
        return found;
    }
    const broker::raft::Entry& entry = log.at(index);
    if (entry.control || entry.payload.size() < broker::partition::batch_header_size_bytes) {
        return found;
    }
    broker::partition::RecordBatchView const batch{entry.payload};
    return found.add_if(batch.is_compressed(), Mechanism::wrong_record_of_batch)
        .add_if(batch.has_append_time(), Mechanism::append_time_ignored);
}

}  // namespace

OffsetLookups::OffsetLookups(const Evidence& evidence) : Checker{evidence}, times_{evidence.times} {
    stamped_.resize(topics_.partitions().size());
}

void OffsetLookups::on_answer(const RequestTag& tag,
                              const protocol::ListOffsetsPartitionResponse& part,
                              std::uint32_t node, const broker::Replica& leader, std::int64_t least,
                              Term first_term) {
    PartitionId const partition = leader.partition();
    const InfoLog& committed = logs_.committed(partition);
    LogIndex const commit = leader.raft().commit();
    if (!agree_at(commit, logs_.memory(node, partition), committed)) {
        return;  // a history that is not the committed one: the business of R6
    }
    // A leader answers only once it has committed an entry of its own term.
    LogIndex const first =
        std::max({LogIndex{1}, std::min(tag.arrival_commit, commit),
                  committed.first_since(first_term), committed.index_of(least - 1)});
    LogIndex const last = std::max(first, commit);
    // Usually the log start has passed what is compacted.
    const EntryInfo* const compacted = committed.at(leader.raft().log().start());
    bool const lost_a_move =
        compacted != nullptr && compacted->end_offset > committed.at(last)->log_start;
    // The answer may have waited for its turn while the leader moved on from such a start.
    std::int64_t const earlier_start = committed.end_offset(std::min(tag.arrival_base, commit));
    Answer const given{part.offset.value(), part.timestamp_ms};
    Answer right;
    violations_.checked(Rule::b17);
    for (LogIndex index = first; index <= last; ++index) {
        // While the log start stays, the answer changes at most once; the watermark with every
        // batch.
        bool const may_differ =
            index == first || index == last || tag.timestamp_ms == protocol::timestamp_latest ||
            moves_start(committed, index) || moves_start(committed, index.next());
        if (!may_differ) {
            continue;
        }
        std::int64_t const start = committed.at(index)->log_start;
        std::optional<Answer> by_then = right_answer(partition, tag.timestamp_ms, index, start);
        if (by_then && *by_then != given && lost_a_move) {
            by_then = right_answer(partition, tag.timestamp_ms, index, compacted->end_offset);
        }
        if (by_then && *by_then != given && earlier_start > start) {
            by_then = right_answer(partition, tag.timestamp_ms, index, earlier_start);
        }
        if (!by_then || *by_then == given) {
            check_epoch(tag, part, node, leader, first, first_term);
            return;
        }
        right = *by_then;
    }
    bool const is_deposed = committed.index_of(least - 1) > commit &&
                            committed.at(committed.last_index())->term > leader.raft().term();
    LogIndex const batch = committed.index_of(right.offset);
    if (is_deposed) {
        violations_.by(unconfirmed_read(&leader));
    } else if (tag.timestamp_ms != protocol::timestamp_latest &&
               tag.timestamp_ms != protocol::timestamp_earliest) {
        Mechanisms found = committed.index_of(given.offset) == batch
                               ? wrong_in_batch(leader, batch, given.offset < right.offset)
                               : Mechanisms{Mechanism::wrong_answer_by_time};
        violations_.by(
            found.add_if(given.offset >= 0 && given.offset < committed.at(last)->log_start,
                         Mechanism::deleted_record_found));
    }
    violations_.add("B17", node, [&] {
        return fmt::format(
            "n{} was asked for the offset of {} at timestamp {} and returned {} (timestamp {}); "
            "right is {} (timestamp {})",
            node, topics_.label(partition), tag.timestamp_ms, given.offset, given.timestamp_ms,
            right.offset, right.timestamp_ms);
    });
}

void OffsetLookups::check_epoch(const RequestTag& tag,
                                const protocol::ListOffsetsPartitionResponse& part,
                                std::uint32_t node, const broker::Replica& leader,
                                LogIndex first_commit, Term first_term) {
    if (tag.version < 4) {
        return;
    }
    const InfoLog& committed = logs_.committed(leader.partition());
    LogIndex const index = committed.index_of(part.offset.value());
    const EntryInfo* const batch = committed.at(index);
    Term const named{static_cast<std::uint64_t>(part.leader_epoch)};
    bool const is_of_batch =
        tag.timestamp_ms != protocol::timestamp_latest && batch != nullptr && named == batch->term;
    // The start of an empty log is its end, too.
    bool const may_be_end = tag.timestamp_ms == protocol::timestamp_latest ||
                            (tag.timestamp_ms == protocol::timestamp_earliest &&
                             (batch == nullptr || index > first_commit));
    bool const is_of_leader = may_be_end && first_term <= named && named <= leader.raft().term();
    if (part.offset < broker::Offset{} ? part.leader_epoch == -1 : is_of_batch || is_of_leader) {
        return;
    }
    violations_.add("B17.epoch", node, [&] {
        return fmt::format(
            "n{} in epoch {} names epoch {} for offset {} of {}, {}", node,
            leader.raft().term().value(), part.leader_epoch, part.offset.value(),
            topics_.label(leader.partition()),
            batch == nullptr ? "which holds no record"
                             : fmt::format("which was appended in epoch {}", batch->term.value()));
    });
}

std::optional<OffsetLookups::Answer> OffsetLookups::right_answer(PartitionId partition,
                                                                 std::int64_t timestamp_ms,
                                                                 LogIndex commit,
                                                                 std::int64_t start) {
    if (timestamp_ms == protocol::timestamp_earliest) {
        return Answer{.offset = start};
    }
    if (timestamp_ms == protocol::timestamp_latest) {
        return Answer{.offset = logs_.committed(partition).at(commit)->end_offset};
    }
    return find_by_time(partition, timestamp_ms, commit, start);
}

std::optional<OffsetLookups::Answer> OffsetLookups::find_by_time(PartitionId partition,
                                                                 std::int64_t timestamp_ms,
                                                                 LogIndex commit,
                                                                 std::int64_t start) {
    read_times(partition, commit);
    const InfoLog& committed = logs_.committed(partition);
    const std::vector<Stamped>& stamped = stamped_[partition.value()];
    LogIndex const first = committed.index_of(start);
    if (first == LogIndex{}) {
        return Answer{};
    }
    auto const reached =
        std::ranges::lower_bound(stamped, timestamp_ms, {}, &Stamped::latest_so_far_ms);
    LogIndex const too_early{static_cast<std::uint64_t>(reached - stamped.begin())};
    for (LogIndex index = std::max(first, too_early.next()); index <= commit; ++index) {
        const Stamped& entry = stamped[index.value() - 1];
        if (committed.at(index)->control) {
            continue;
        }
        if (entry.times == nullptr || entry.times->empty()) {
            return std::nullopt;
        }
        if (entry.latest_ms < timestamp_ms) {
            continue;
        }
        std::int64_t const base =
            committed.at(index)->end_offset - static_cast<std::int64_t>(entry.times->size());
        auto const skipped = static_cast<std::ptrdiff_t>(std::max(start - base, std::int64_t{0}));
        auto const found = std::find_if(entry.times->begin() + skipped, entry.times->end(),
                                        [&](std::int64_t time) { return time >= timestamp_ms; });
        if (found != entry.times->end()) {
            return Answer{base + (found - entry.times->begin()), *found};
        }
    }
    return Answer{};
}

void OffsetLookups::read_times(PartitionId partition, LogIndex last) {
    const InfoLog& committed = logs_.committed(partition);
    std::vector<Stamped>& stamped = stamped_[partition.value()];
    // A legal loss may have replaced the end of the committed log.
    while (!stamped.empty() &&
           (stamped.size() > committed.last_index().value() ||
            committed.at(LogIndex{stamped.size()})->chain != stamped.back().chain)) {
        stamped.pop_back();
    }
    while (stamped.size() < last.value()) {
        const EntryInfo& entry = *committed.at(LogIndex{stamped.size() + 1});
        Stamped next{.chain = entry.chain};
        if (!entry.control && times_ != nullptr) {
            next.times = times_->of(partition.value(), entry.batch_crc);
        }
        if (next.times != nullptr) {
            next.latest_ms = *std::max_element(next.times->begin(), next.times->end());
        }
        next.latest_so_far_ms = stamped.empty() ? INT64_MIN : stamped.back().latest_so_far_ms;
        if (!entry.control) {
            next.latest_so_far_ms =
                next.times == nullptr ? INT64_MAX : std::max(next.latest_so_far_ms, next.latest_ms);
        }
        stamped.push_back(next);
    }
}

}  // namespace brokersim
