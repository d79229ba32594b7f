// The file has a line for each partition, ascending: its id, then "sole" or "replicated".
#include "broker_core/posix/sole_replicas.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>

namespace broker::posix {
namespace {

std::string lines_of(const std::map<PartitionId, bool>& moved) {
    std::string text;
    for (const auto& [partition, is_sole] : moved) {
        text += fmt::format("{} {}\n", partition.value(), is_sole ? "sole" : "replicated");
    }
    return text;
}

}  // namespace

bool is_sole_member(const raft::Configuration& members, BrokerId self) {
    auto const is_self = [self](const Member& member) { return member.id == self; };
    return std::ranges::all_of(members.voters, is_self) &&
           std::ranges::all_of(members.outgoing, is_self) &&
           std::ranges::all_of(members.learners, is_self);
}

Result<SoleReplicas> SoleReplicas::read(PosixDisk& disk, const Topics& topics, BrokerId self) {
    SoleReplicas found{topics, self};
    auto const parse = [&](std::istream& lines) {
        std::string word;
        for (std::uint32_t id = 0; lines >> id >> word;) {
            found.moved_.emplace(id, word == "sole");
        }
    };
    return found.file_.read(disk, parse, [&] { return lines_of(found.moved_); }).map([&] {
        return found;
    });
}

bool SoleReplicas::contains(PartitionId partition) const {
    if (auto const moved = moved_.find(partition); moved != moved_.end()) {
        return moved->second;
    }
    const std::vector<BrokerId>& formed = topics_->partition(partition).replicas;
    return formed.size() == 1 && formed.front() == self_;
}

void SoleReplicas::update(const Replica& replica) {
    const raft::Raft& raft = replica.raft();
    bool const is_sole = is_sole_member(raft.configuration(), self_);
    if (is_sole == contains(replica.partition()) || !raft.can_vote()) {
        return;
    }
    // The other replicas count until their removal is committed.
    if (is_sole && !is_sole_member(raft.configuration_at(raft.commit()), self_)) {
        return;
    }
    moved_.insert_or_assign(replica.partition(), is_sole);
    file_.mark_stale();
}

Result<void> SoleReplicas::store(PosixDisk& disk) {
    return file_.store(disk, [this] { return lines_of(moved_); });
}

}  // namespace broker::posix
