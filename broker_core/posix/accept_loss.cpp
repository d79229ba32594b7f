// A first life of the broker makes the sound part of each log durable; then the files with term and
// vote are replaced by ones without the floor that takes the vote (raft/repair.cpp).
#include "broker_core/posix/accept_loss.h"

#include "broker_core/posix/damage.h"
#include "broker_core/posix/sole_repair.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

namespace broker::posix {
namespace {

/// Sends nothing: the node recovers, and promises nothing to a client or broker.
class NoNetwork final : public Network {
public:
    void send(BrokerId, Bytes) override {}
    void respond(ConnectionId, Bytes) override {}
    void close(ConnectionId) override {}
    void read(ConnectionId, Reading) override {}
};

/// What the log of a partition says up to its damage.
struct SoundPart {
    Offset end;
    bool names_others = false;  // as members
    bool is_damaged = false;
    bool is_fenced = false;
};

/// By partition.
Result<std::vector<SoundPart>> recover_all(PosixDisk& disk, const NodeConfig& config) {
    NoNetwork network;
    Node node{config, disk, network};
    if (auto const booted = node.boot(); !booted) {
        return tl::unexpected{booted.error()};
    }
    while (!node.over() && !node.serving() && disk.pending() > 0) {
        node.step(Instant{}, disk.complete());
    }
    while (disk.pending() > 0) {
        disk.complete();  // as after the end of a process: what was submitted may still happen
    }
    if (!node.serving() || node.over()) {
        return fail(ErrorCode::io_error, "disk: the recovered log cannot be written");
    }
    std::vector<SoundPart> parts;
    for (const PartitionInfo& info : config.topics->partitions()) {
        const Replica* const replica = node.replica(info.id);
        SoundPart& part = parts.emplace_back();
        if (replica != nullptr) {
            part.end = replica->offsets().log_end();
            part.names_others =
                !is_sole_member(replica->raft().configuration(), config.identity.node);
            part.is_damaged = !replica->raft().can_vote();
            part.is_fenced = replica->raft().is_fenced();
        }
    }
    return parts;
}

std::string in_words(const std::optional<DamagedPlace>& place) {
    return place ? fmt::format("file {} is damaged at byte {}", place->file, place->offset)
                 : std::string{"a file is missing, or a start has cut the log"};
}

}  // namespace

Result<void> accept_loss(PosixDisk& disk, const NodeConfig& config, const SoleReplicas& sole,
                         const Log& log) {
    const Topics& topics = *config.topics;
    // Before the recovery, which replaces the damaged files.
    std::vector<std::optional<DamagedPlace>> places(topics.partitions().size());
    std::vector<bool> is_restored(places.size());
    for (const PartitionInfo& info : topics.partitions()) {
        if (!sole.contains(info.id)) {
            continue;
        }
        Result<SoleRepairs> const repairs = repair_sole_log(disk, config, info.id);
        if (!repairs) {
            return tl::unexpected{repairs.error()};
        }
        if (repairs->raised_term) {
            log.say("{}: term and vote were out of date. It goes on with the term of its log",
                    topics.label(info.id));
        }
        is_restored[info.id.value()] = repairs->restored_log;
        places[info.id.value()] = find_damage(disk, config.identity, info.id);
    }
    Result<std::vector<SoundPart>> const parts = recover_all(disk, config);
    if (!parts) {
        return tl::unexpected{parts.error()};
    }
    for (const PartitionInfo& info : topics.partitions()) {
        const SoundPart& part = (*parts)[info.id.value()];
        if (!sole.contains(info.id)) {
            continue;
        }
        if (part.is_fenced) {
            log.say("{} needs --force-leader again: its log lacks the entry of the last one",
                    topics.label(info.id));
            continue;
        }
        if (!part.is_damaged) {
            continue;
        }
        std::string const damage =
            fmt::format("{}: {}", topics.label(info.id), in_words(places[info.id.value()]));
        if (part.names_others) {
            log.say(
                "{}. It stays without a leader: the damage took the entries that removed its other "
                "replicas",
                damage);
            continue;
        }
        if (Result<void> const returned = return_vote(disk, config.identity, info.id); !returned) {
            return returned;
        }
        if (is_restored[info.id.value()]) {
            log.say("{} goes on with its restored files, which hold the records below offset {}",
                    topics.label(info.id), part.end.value());
        } else {
            log.say("{}. It goes on with the records before the damage, below offset {}", damage,
                    part.end.value());
        }
    }
    return {};
}

}  // namespace broker::posix
