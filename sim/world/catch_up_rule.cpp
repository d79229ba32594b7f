// Finds the followers that store nothing, though nothing keeps them from it.
#include "sim/world/catch_up_rule.h"

#include "sim/world/cluster.h"
#include "sim/world/replica_table.h"

namespace brokersim {

CatchUpRule::CatchUpRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                         const ProgressWatch& watch, Duration window, Duration round)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      watch_{watch},
      window_{window},
      round_{round},
      waits_{setting.topics} {}

const Host* CatchUpRule::leader_of(PartitionId partition) const {
    auto const leads = [&](const Host& host) {
        return host.serving(partition) != nullptr && host.serving(partition)->leads();
    };
    if (std::ranges::count_if(cluster_.hosts(), leads) != 1) {
        return nullptr;  // a deposed one may not have noticed yet
    }
    const Host& leader = *std::ranges::find_if(cluster_.hosts(), leads);
    return watch_.works(leader.index(), setting_.now()) &&
                   leader.serving(partition)->watermark_known()
               ? &leader
               : nullptr;
}

bool CatchUpRule::must_advance(const Host& leader, const Host& host, PartitionId partition) const {
    Time const now = setting_.now();
    const broker::Replica* const follower = host.serving(partition);
    LogIndex const stored = checks_.truth().stored_log(host.number, partition).last_index();
    broker::Member const voter{broker::BrokerId{host.number}, host.disk_uuid};
    return &host != &leader && follower != nullptr &&
           stored < checks_.model()[partition].committed.last_index() && !watch_.is_lossy(now) &&
           broker::raft::is_among(leader.serving(partition)->raft().configuration().voters,
                                  voter) &&
           watch_.works(host.index(), now) && watch_.exchange(leader.index(), host.index(), now);
}

void CatchUpRule::look(PartitionId partition) {
    Time const now = setting_.now();
    const broker::RaftTuning& tuning = setting_.config.tuning.raft;
    const Host* const leader = leader_of(partition);
    for (const Host& host : cluster_.hosts()) {
        Wait& wait = waits_.at(host.number, partition);
        if (leader == nullptr || !must_advance(*leader, host, partition)) {
            wait = {};
            continue;
        }
        const broker::raft::Raft& leading = leader->serving(partition)->raft();
        const PartitionModel& model = checks_.model()[partition];
        const FoldedLog& disk = checks_.truth().stored_log(host.number, partition);
        LogIndex const stored = disk.last_index();
        LogIndex const lacks = first_disagreement(
            model.committed.last_index(),
            [&](LogIndex index) { return disk.holds(index, model.committed[index].chain); });
        if (std::tuple const state{lacks, leading.term(), host.incarnation}; state != wait.state) {
            wait = {now, state};
        }
        wait.delay = std::max(wait.delay, setting_.network.delay_of(leader->index(), host.index()));
        // The follower may write all that it has received in one go. At worst each entry needs the
        // five operations of a new segment.
        LogIndex const received = host.serving(partition)->raft().log().last_index();
        wait.unstored = std::max(wait.unstored, received - std::min(received, lacks));
        // Each message may be lost in a short link queue, which costs a heartbeat interval.
        auto const rounds = static_cast<std::int64_t>(
            2 * leading.log().snapshot_bytes().size() / tuning.snapshot_chunk + 32);
        Duration const window = window_ + (round_ + wait.delay * 2 + tuning.heartbeat) * rounds +
                                round_ * static_cast<std::int64_t>(5 * wait.unstored);
        std::size_t const earlier = checks_.violations().list().size();
        require(checks_.violations(), "L9", now - wait.since <= window, host.number,
                "follows n{} in {} and has stored nothing for {}, though both worked all the time; "
                "its log ends at {}, the committed one at {}",
                leader->number, model.name, now - wait.since, stored, model.committed.last_index());
        checks_.violations().add_exhibits(earlier, [&](const Violation&) {
            return replica_table(cluster_.hosts(), setting_.topics, partition);
        });
    }
}

}  // namespace brokersim
