// Rewrites the hard state, and removes the segments that hide a restored log.
#include "broker_core/server/log_repair.h"

#include "broker_core/wal/file_image.h"
#include "broker_core/wal/reading.h"
#include "broker_core/wal/segment_index.h"

#include <algorithm>
#include <utility>

namespace broker::server {

namespace {

/// The key by which voters compare logs (Raft paper 5.4.1).
std::pair<Term, LogIndex> end_of(const wal::Reading& reading) {
    return {last_term_of(reading.log, reading.base), last_index_of(reading.log, reading.base)};
}

/// Whether `log` has every entry of `prefix`. Both have the same base.
bool begins_with(const wal::RecoveredLog& log, const wal::Reading& prefix) {
    std::uint64_t const shared = prefix.log.heads.size() + prefix.log.entries.size();
    if (shared == 0 || shared > log.heads.size() + log.entries.size()) {
        return shared == 0;
    }
    std::uint64_t const last = shared - 1;
    Term const term = last < log.heads.size() ? log.heads.at(last).term
                                              : log.entries[last - log.heads.size()].term;
    return term == end_of(prefix).first;
}

/// The log that the segments up to `last_segment` hold.
struct HiddenLog {
    SegmentId last_segment;
    std::pair<Term, LogIndex> end;
    wal::HardStateSlot slot;
    bool is_whole = false;
};

/// The files of one partition. Errors of all repairs: no_space, io_error.
class LogRepair {
public:
    LogRepair(const ServerConfig& config, const wal::DiskIdentity& identity, PartitionId partition,
              BlockingDisk& files, Log& log)
        : segment_bytes_{config.tuning.wal.segment_bytes},
          identity_{identity},
          partition_{partition},
          label_{config.topics->label(partition)},
          files_{files},
          log_{log} {}

    /// For a replica that is about to be forced to lead in this term. A damaged one stays without a
    /// vote, so this is safe even if the broker then ignores the order.
    Result<void> before_forcing(Term term) {
        Result<wal::HardStateSlot> const slot = wal::read_hard_state(
            files_.disk().read_all(wal::hard_state_name(partition_)).value_or(Bytes{}), identity_,
            partition_);
        if (!slot || slot->state.term != term || slot->state.floor == Term{}) {
            return {};
        }
        Result<wal::Reading> const found = read_up_to(SegmentId{UINT64_MAX});
        if (!found || found->proven_term() > term || found->lacks_slot) {
            return {};
        }
        return uncover(*found).and_then([this](bool is_whole) {
            if (is_whole) {
                log_.say("{} goes on with its restored files", label_);
            }
            return keep_dropped_segments();
        });
    }

    Result<AcceptedLoss> before_accepting_loss() {
        Result<bool> is_whole = false;
        if (Result<wal::Reading> found = read_up_to(SegmentId{UINT64_MAX})) {
            is_whole = raise_term(*found).and_then([&] { return uncover(*found); });
        }
        return is_whole.and_then([this](bool) { return keep_dropped_segments(); }).transform([&] {
            return AcceptedLoss{partition_, find_damage(files_.disk(), identity_, partition_),
                                *is_whole};
        });
    }

private:
    [[nodiscard]] Result<wal::Reading> read_up_to(SegmentId last_segment) const {
        Probes unused;
        wal::ReadingLimits const limits{.newest_bytes = 0,
                                        .index_bytes = UINT64_MAX,
                                        .small_bytes = 0,
                                        .segment_bytes = segment_bytes_,
                                        .trust_clean_stop = false,
                                        .last_segment = last_segment};
        return wal::read_log(files_.disk(), identity_, partition_, limits, unused);
    }

    /// The names of the log's files, ascending, without temporary ones.
    [[nodiscard]] std::vector<std::pair<std::string, wal::ParsedName>> log_files() const {
        std::vector<std::pair<std::string, wal::ParsedName>> found;
        for (const std::string& name :
             files_.disk().list_with_prefix(wal::name_prefix(partition_))) {
            std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
            if (parsed && parsed->partition == partition_ &&
                parsed->kind != wal::ParsedName::Kind::temporary) {
                found.emplace_back(name, *parsed);
            }
        }
        return found;
    }

    /// Ascending.
    [[nodiscard]] std::vector<SegmentId> segments_from(SegmentId first) const {
        std::vector<SegmentId> segments;
        for (const auto& [name, parsed] : log_files()) {
            if (parsed.kind == wal::ParsedName::Kind::segment && parsed.segment >= first) {
                segments.push_back(parsed.segment);
            }
        }
        return segments;
    }

    /// Brings a hard state up to date that is older than the log, or has lost its end.
    Result<void> raise_term(wal::Reading& found) {
        HardState& state = found.slot.state;
        if (found.proven_term() <= state.term && !found.lacks_slot) {
            return {};
        }
        // A state from before a salvage lacks its floor. Without that, the next start would delete
        // the restored segments as stale.
        state = HardState{std::max(found.proven_term(), state.term), identity_.node,
                          found.segment_floor >= state.term ? found.segment_floor : state.floor};
        return write_state(found.slot).transform([this] {
            log_.say("{}: term and vote were out of date. It goes on with the term of its log",
                     label_);
        });
    }

    /// Copies the segments at and behind the damage, which the log removes once it goes on.
    Result<void> keep_dropped_segments() {
        Result<wal::Reading> const found = read_up_to(SegmentId{UINT64_MAX});
        if (!found || (!found->log.report.damaged && found->slot.state.floor == Term{})) {
            return {};
        }
        for (const std::string& name : found->log.stale) {
            Result<wal::FileImage> const image = wal::read_written(files_.disk(), name);
            if (!image || std::ranges::count(found->log.copies, name) > 0) {
                continue;
            }
            if (Result<void> const kept = files_.replace("lost-" + name, image->bytes); !kept) {
                log_.say("cannot keep a copy of {}: free some space, or move that file elsewhere",
                         name);
                return kept;
            }
            log_.say("keeps the records of {} at and behind the damage in the file lost-{}", label_,
                     name);
        }
        return {};
    }

    /// Returns whether restored files make the log whole again. The floor stays.
    Result<bool> uncover(const wal::Reading& found) {
        if (found.slot.state.floor == Term{}) {
            return false;
        }
        // A reading skips an unreadable file if the log can do without it.
        for (const auto& [name, parsed] : log_files()) {
            if (!wal::read_written(files_.disk(), name)) {
                log_.say("cannot use the file {}", name);
                return fail(ErrorCode::io_error,
                            "going on would delete a file that cannot be read and may be intact. "
                            "Make it readable, or remove it");
            }
        }
        std::optional<HiddenLog> const hidden = find_hidden_log(found);
        if (!hidden) {
            return false;
        }
        // The hard state comes first, because it must not name a removed segment.
        return write_state(hidden->slot)
            .and_then([&] { return remove_segments_after(hidden->last_segment); })
            .transform([&] { return hidden->is_whole; });
    }

    /// A start that finds damage continues the sound part in a new segment, which hides the files
    /// behind the damage. Any segment with a floor may be that one: a forced leader writes on in
    /// such a segment. Returns the most up-to-date log, if it is ahead of `found`.
    ///
    /// It need not begin with all of `found`: without its successor, a segment also yields the
    /// frames that the successor had discarded. But a segment that `found` continues must, since
    /// `found` may have truncated its entries.
    [[nodiscard]] std::optional<HiddenLog> find_hidden_log(const wal::Reading& found) const {
        std::optional<HiddenLog> best;
        for (SegmentId const segment : segments_from(found.last_original)) {
            Result<wal::Reading> const read = read_up_to(segment);
            if (!read || end_of(*read) <= (best ? best->end : end_of(found))) {
                continue;
            }
            bool const is_continued =
                std::ranges::count(found.log.segments, segment, &wal::LinkedSegment::id) > 0;
            if (!is_continued || begins_with(read->log, found)) {
                best = HiddenLog{segment, end_of(*read), read->slot, !read->log.report.damaged};
            }
        }
        return best;
    }

    Result<void> write_state(wal::HardStateSlot slot) {
        ++slot.sequence;
        return files_.replace(wal::hard_state_name(partition_), wal::encode_hard_state(slot));
    }

    /// Newest first, so that a crash leaves a log that an earlier start has read. An index goes
    /// before its segment, whose id the next start may use again.
    Result<void> remove_segments_after(SegmentId last) {
        std::vector<SegmentId> const segments = segments_from(last.next());
        for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
            for (const std::string& name :
                 {wal::index_name(partition_, *segment), wal::segment_name(partition_, *segment)}) {
                if (Result<void> const removed = files_.remove(name); !removed) {
                    return removed;
                }
            }
        }
        return {};
    }

    std::uint64_t segment_bytes_;
    wal::DiskIdentity identity_;
    PartitionId partition_;
    std::string label_;
    BlockingDisk& files_;
    Log& log_;
};

}  // namespace

Result<std::vector<AcceptedLoss>> repair_logs(const ServerConfig& config, const Manifest& manifest,
                                              BlockingDisk& files, Log& log) {
    for (const ForcedLeader& order : config.repairs.forced_leaders) {
        LogRepair repair{config, manifest.identity, order.partition, files, log};
        if (Result<void> const repaired = repair.before_forcing(order.term); !repaired) {
            return std::unexpected{repaired.error()};
        }
    }
    std::vector<AcceptedLoss> losses;
    for (const PartitionInfo& info : config.topics->partitions()) {
        if (!config.repairs.accept_loss || !manifest.is_sole(info)) {
            continue;
        }
        Result<AcceptedLoss> const loss =
            LogRepair{config, manifest.identity, info.id, files, log}.before_accepting_loss();
        if (!loss) {
            return std::unexpected{loss.error()};
        }
        losses.push_back(*loss);
    }
    return losses;
}

}  // namespace broker::server
