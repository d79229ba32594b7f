// Tracks the entries that each follower lacks, and computes its deadline.
#include "sim/world/catch_up_rule.h"

#include "sim/world/cluster.h"
#include "sim/world/memory_rule.h"
#include "sim/world/replica_table.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

/// Whether the follower writes entries that it has received, or the leader reads entries for it.
bool waits_for_disk(const Host& leader, const Host& follower, PartitionId partition,
                    LogIndex stored) {
    if (stored < follower.serving(partition)->raft().log().last_index() &&
        !follower.disk->operations().none_in_flight()) {
        return true;
    }
    const auto& role = std::get<broker::raft::Leader>(leader.serving(partition)->raft().role());
    return !leader.disk->operations().none_in_flight() &&
           std::ranges::any_of(role.peers(), [&](const broker::raft::Peer& peer) {
               return peer.member.id.value() == follower.number && peer.progress.reading != 0;
           });
}

}  // namespace

CatchUpRule::CatchUpRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                         const ProgressWatch& watch, Duration window, Duration round)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      watch_{watch},
      window_{window},
      round_{round} {
    tasks_.resize(setting.topics.partitions().size() * setting.config.brokers);
}

const Host* CatchUpRule::leader_of(PartitionId partition) const {
    const Host* leader = nullptr;
    for (const Host& host : cluster_.hosts()) {
        const broker::Replica* const replica = host.serving(partition);
        if (replica == nullptr || !replica->leads()) {
            continue;
        }
        if (leader != nullptr) {
            return nullptr;  // two leaders: the deposed one has not noticed yet
        }
        leader = &host;
    }
    bool const works = leader != nullptr && watch_.works(leader->index(), setting_.now()) &&
                       leader->serving(partition)->watermark_known();
    return works ? leader : nullptr;
}

bool CatchUpRule::can_follow(const Host& leader, const Host& host,
                             const broker::Replica& leading) const {
    const std::vector<broker::Member>& voters = leading.raft().configuration().voters;
    broker::Member const voter{broker::BrokerId{host.number}, host.disk_uuid};
    return std::binary_search(voters.begin(), voters.end(), voter) &&
           host.serving(leading.partition()) != nullptr &&
           watch_.works(host.index(), setting_.now()) &&
           watch_.exchange(leader.index(), host.index(), setting_.now());
}

Duration CatchUpRule::time_for(const Task& task, const broker::Replica& leading) const {
    const broker::RaftTuning& raft = setting_.config.tuning.raft;
    std::uint64_t const entries = task.target.value() - task.stored.value();
    std::uint64_t const snapshot = leading.raft().log().snapshot_bytes().size();
    // An append carries at least one entry, however low its byte limit. Entries that the leader has
    // to read from its disk go one by one, and with short link queues each message may be lost,
    // which costs a heartbeat interval.
    constexpr std::uint64_t ample = std::uint64_t{1} << 20U;
    bool const one_by_one =
        setting_.config.queue_capacity > 0 ||
        payload_limit(setting_.config.tuning.broker, setting_.topics.partitions().size()) < ample;
    std::uint64_t const at_once = one_by_one ? 1 : raft.max_inflight;
    std::uint64_t const rounds = entries / at_once + 2 * snapshot / raft.snapshot_chunk + 32;
    return window_ + (round_ + task.delay * 2 + raft.heartbeat) * static_cast<std::int64_t>(rounds);
}

Duration CatchUpRule::time_for_bytes(const Task& task, PartitionId partition) const {
    const broker::RaftTuning& raft = setting_.config.tuning.raft;
    const InfoLog& committed = checks_.logs().committed(partition);
    std::uint64_t bytes = 0;
    for (LogIndex index = task.stored.next(); index <= task.target; ++index) {
        const EntryInfo* const entry = committed.at(index);
        bytes += entry == nullptr
                     ? 0
                     : std::min<std::uint64_t>(entry->batch_bytes, raft.max_inflight_bytes);
    }
    return (round_ + task.delay * 2 + raft.heartbeat) *
           static_cast<std::int64_t>(bytes / raft.max_inflight_bytes);
}

Duration CatchUpRule::time_for_disks(const Task& task, LogIndex stored) const {
    // At worst an entry needs a write of its own, and the four operations of a new segment.
    constexpr std::uint64_t rounds_per_entry = 5;
    std::uint64_t const entries = std::max(stored, task.stored).value() - task.stored.value();
    return std::min(task.disk_time, round_ * static_cast<std::int64_t>(entries * rounds_per_entry));
}

void CatchUpRule::look(PartitionId partition) {
    Time const now = setting_.now();
    const Host* const leader = leader_of(partition);
    LogIndex const committed = checks_.logs().committed(partition).last_index();
    for (const Host& host : cluster_.hosts()) {
        Task& task = tasks_[partition.value() * cluster_.hosts().size() + host.index()];
        LogIndex const stored = checks_.truth().stored_log(host.number, partition).last_index();
        const broker::Replica* const leading =
            leader == nullptr || leader == &host ? nullptr : leader->serving(partition);
        bool const goes_on = leading != nullptr && !watch_.is_lossy(now) &&
                             can_follow(*leader, host, *leading) &&
                             task.term == leading->raft().term() &&
                             task.incarnation == host.incarnation && stored < task.target;
        if (!goes_on) {
            task = Task{now, committed, std::min(stored, committed),
                        leading == nullptr ? broker::Term{} : leading->raft().term(),
                        host.incarnation};
            continue;
        }
        checks_.violations().checked(Rule::l9);
        task.delay = std::max(task.delay, setting_.network.delay_of(leader->index(), host.index()));
        Duration const passed = now - std::exchange(task.looked_at, now);
        if (waits_for_disk(*leader, host, partition, stored)) {
            task.disk_time += passed;
        }
        Duration const overdue =
            now - task.since - time_for(task, *leading) - time_for_disks(task, stored);
        if (overdue > Duration{} && overdue > time_for_bytes(task, partition)) {
            std::size_t const earlier = checks_.violations().list().size();
            checks_.violations().add("L9", host.number, [&] {
                return fmt::format(
                    "n{} follows n{} in {} and has not stored entry {} for {} ms, though it was "
                    "committed and both worked all the time; its log ends at {}, the committed one "
                    "at {}",
                    host.number, leader->number, setting_.topics.label(partition),
                    task.target.value(), (now - task.since).nanoseconds() / 1'000'000,
                    stored.value(), committed.value());
            });
            checks_.violations().add_exhibits(earlier, [&](const Violation&) {
                return replica_table(cluster_.hosts(), setting_.topics, partition);
            });
            task.since = now;
        }
    }
}

}  // namespace brokersim
