// Looks at the message that the broker handles, and at its Raft state.
#include "sim/oracle/post_mortem/step.h"

#include "sim/oracle/datagram_partition.h"

#include <algorithm>
#include <string_view>
#include <variant>

namespace brokersim {
namespace {

namespace raft = broker::raft;

/// A message from a peer, and the replica that handles it.
struct Handled {
    raft::Message message;
    const broker::Replica* replica = nullptr;  // nullptr: the broker handles no such message
};

Handled handled_by(const Scene& scene) {
    const auto* const datagram = std::get_if<broker::DatagramReceived>(scene.event);
    std::optional<PartitionId> const partition =
        datagram == nullptr ? std::nullopt : datagram_partition(datagram->bytes);
    raft::Received received;
    if (!partition ||
        !raft::decode(datagram->bytes.subspan(broker::datagram_header_bytes), received)) {
        return {};
    }
    return {received.message, scene.serving(*partition)};
}

/// Whether the sender is a member only with another disk.
bool is_from_new_disk(const Handled& handled) {
    std::vector<broker::Member> const members = handled.replica->raft().configuration().members();
    broker::Member const sender{handled.message.from, handled.message.from_disk};
    return std::find(members.begin(), members.end(), sender) == members.end() &&
           std::any_of(members.begin(), members.end(),
                       [&](const broker::Member& member) { return member.id == sender.id; });
}

/// Whether a leader handles a reply to an append of one of its earlier terms.
bool is_late_reply(const Handled& handled) {
    return handled.message.kind == raft::MessageKind::append_reply && handled.replica->leads() &&
           handled.message.term < handled.replica->raft().term();
}

/// A leader has committed the entry without a quorum (R7), or has not although it has one (R20).
Mechanisms miscount(const raft::Raft& leader, std::uint32_t node, LogIndex index, bool committed) {
    const auto* const role = std::get_if<raft::Leader>(&leader.role());
    if (role == nullptr) {
        return {};
    }
    auto const is_self = [&](const broker::Member& voter) { return voter.id.value() == node; };
    auto const has = [&](const broker::Member& voter) {
        auto const peer = std::ranges::find(role->peers(), voter, &raft::Peer::member);
        return peer != role->peers().end() ? peer->progress.match() >= index
                                           : is_self(voter) && leader.stable() >= index;
    };
    const raft::Configuration& members = leader.configuration();
    bool const was_joint = index > leader.log().start() && index <= leader.log().last_index() &&
                           leader.membership().configuration_at(index).joint();
    if (committed && members.is_quorum(has) && !was_joint) {
        return {};  // it counts right what it was told
    }
    auto const copies = static_cast<std::size_t>(std::ranges::count_if(members.voters, has));
    bool const with_self = members.is_quorum(
        [&](const broker::Member& voter) { return is_self(voter) || has(voter); });
    return Mechanisms{Mechanism::quorum_miscounted}
        .add_if(members.joint() || was_joint, Mechanism::joint_quorum_miscounted)
        .add_if(committed && with_self && leader.stable() < index,
                Mechanism::leader_counts_itself_early)
        .add_if(committed && 2 * copies == members.voters.size(),
                Mechanism::half_counted_as_majority)
        .add_if(!committed, Mechanism::leader_waits_for_all);
}

/// A follower has confirmed an entry that its log does not report as stored.
Mechanisms early_confirmation(const Evidence& evidence, const Scene& scene, const Breach& breach) {
    const broker::Replica* const replica = scene.serving(breach.partition);
    if (replica == nullptr) {
        return {};
    }
    if (breach.index <= replica->raft().log().start()) {
        return {Mechanism::snapshot_confirmed_early};
    }
    bool const is_written =
        evidence.truth.written_log(scene.number, breach.partition).last_index() >= breach.index;
    bool const follows_sync = std::get_if<broker::DiskDone>(scene.event) != nullptr &&
                              scene.disk->faults().answers.last_is_log_sync;
    // No completed write explains a reply that names more entries than its append had.
    Handled const handled = handled_by(scene);
    bool const exceeds_append = handled.replica == replica &&
                                handled.message.kind == raft::MessageKind::append &&
                                breach.index > handled.message.index + handled.message.count;
    return Mechanisms{Mechanism::confirmed_ahead_of_log, Mechanism::message_before_log}.add_if(
        is_written && !follows_sync && !exceeds_append, Mechanism::confirmed_at_write);
}

/// A node has sent a term that its disk lacks. The log is at fault if it reports that term as
/// durable; otherwise the message did not wait, and MessageRules names the mechanism.
Mechanisms term_claimed_durable(const Evidence& evidence, const Scene& scene,
                                PartitionId partition) {
    const broker::Replica* const replica = scene.serving(partition);
    bool const is_claimed =
        replica != nullptr && replica->wal().hard_state().is_current_durable() &&
        replica->raft().term() > evidence.truth.hard_state(scene.number, partition).term;
    return Mechanisms{}.add_if(is_claimed, Mechanism::hard_state_not_synced);
}

/// Whether the last entry that a replica has committed differs from that of the cluster.
bool commits_other_entry(const Evidence& evidence, const broker::Replica& replica) {
    const raft::Log& log = replica.raft().log();
    LogIndex const commit = replica.raft().commit();
    const EntryInfo* const truth = evidence.logs.committed(replica.partition()).at(commit);
    return truth != nullptr && commit > log.start() && commit <= log.last_index() &&
           !log.matches(commit, truth->term);
}

/// A broker has failed a check on the entries of this read.
Mechanisms wrong_read(const Evidence& evidence, const Scene& scene, const DiskAnswers::Read& read) {
    Mechanisms found{Mechanism::read_back_breaks_down};
    std::optional<std::uint32_t> const inode = scene.disk->files().inode_named(read.name);
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        const auto& segments = evidence.truth.files(scene.number, info.id).segments;
        auto const segment =
            std::ranges::find_if(segments, [&](const Segment& one) { return one.inode == inode; });
        if (replica == nullptr || segment == segments.end()) {
            continue;
        }
        const InfoLog& memory = evidence.logs.memory(scene.number, info.id);
        for (const Frame& frame : segment->frames()) {
            if (!frame.truncate && read.offset <= frame.offset && frame.offset < read.end) {
                const EntryInfo* const entry = memory.at(frame.index);
                bool const is_in_log = entry != nullptr && entry->term == frame.term;
                found.add_if(!is_in_log, Mechanism::truncated_entry_read)
                    .add_if(is_in_log && frame.index > replica->raft().commit(),
                            Mechanism::uncommitted_entry_read);
            }
        }
    }
    return found;
}

/// Whether a leader does not count a voter that it hears, and whose log is recent by its own
/// measure.
bool omits_recent_follower(const Evidence& evidence, const Scene& scene) {
    return std::ranges::any_of(evidence.topics.partitions(), [&](const auto& info) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || !replica->leads()) {
            return false;
        }
        const raft::Raft& leader = replica->raft();
        const auto& role = std::get<raft::Leader>(leader.role());
        return std::ranges::any_of(role.peers(), [&](const raft::Peer& peer) {
            return leader.configuration().is_voter(peer.member) &&
                   leader.leadership().hears(peer.member) &&
                   peer.progress.match() >= role.peers().in_sync_end() &&
                   leader.leadership().standing_of(peer.member) != raft::Standing::in_sync;
        });
    });
}

/// Whether the broker leads a partition in a term of which it has committed no entry yet.
bool leads_without_own_commit(const Evidence& evidence, const Scene& scene) {
    return std::ranges::any_of(evidence.topics.partitions(), [&](const auto& info) {
        const broker::Replica* const replica = scene.serving(info.id);
        return replica != nullptr && replica->leads() &&
               replica->raft().log().term_at(replica->raft().commit()) != replica->raft().term();
    });
}

/// A CHECK has failed. The node is in the middle of a step, so this looks at little of it.
Mechanisms broken_step(const Evidence& evidence, const Scene& scene) {
    if (Handled const handled = handled_by(scene); handled.replica != nullptr) {
        raft::MessageKind const kind = handled.message.kind;
        return Mechanisms{}
            .add_if(kind == raft::MessageKind::append &&
                        commits_other_entry(evidence, *handled.replica),
                    Mechanism::commit_by_append)
            .add_if(kind == raft::MessageKind::snapshot, Mechanism::install_breaks_down)
            .add_if(is_late_reply(handled), Mechanism::reply_of_earlier_term);
    }
    const std::optional<DiskAnswers::Read>& read = scene.disk->faults().answers.last_read;
    return std::get_if<broker::DiskDone>(scene.event) != nullptr && read
               ? wrong_read(evidence, scene, *read)
               : Mechanisms{};
}

}  // namespace

Mechanisms failed_precondition(const broker::CheckFailure& failure) {
    // Only the path of a produce request has these, whichever event lets the request go on.
    std::string_view const condition = failure.condition;
    return Mechanisms{}.add_if(condition == "leads()" || condition == "accepts_proposals()",
                               Mechanism::produce_at_follower);
}

Mechanisms unconfirmed_read(const broker::Replica* deposed) {
    if (deposed == nullptr || !deposed->leads()) {
        return {Mechanism::read_not_confirmed, Mechanism::old_round_confirms_read};
    }
    const auto& role = std::get<raft::Leader>(deposed->raft().role());
    bool const has_quorum =
        deposed->raft().configuration().is_quorum([&](const broker::Member& voter) {
            auto const peer = std::ranges::find(role.peers(), voter, &raft::Peer::member);
            return peer == role.peers().end() ||
                   peer->contact.confirmed_round >= role.replication().round();
        });
    return {has_quorum ? Mechanism::old_round_confirms_read : Mechanism::read_not_confirmed};
}

Mechanisms wrong_step(const Evidence& evidence, const Scene& scene, const Breach& breach) {
    if (breach.id == "CHECK") {
        return broken_step(evidence, scene);
    }
    Handled const handled = handled_by(scene);
    if (handled.replica != nullptr) {
        raft::MessageKind const kind = handled.message.kind;
        if (is_from_new_disk(handled) &&
            breach.is_any_of({"R7", "R12", "R26.votes", "L5.repeats", "B19.omitted"})) {
            return {Mechanism::new_disk_counted_as_old};
        }
        if (is_late_reply(handled) && breach.is_any_of({"R7", "R12", "L5.repeats"})) {
            return {Mechanism::reply_of_earlier_term};
        }
        // MessageRules knows the late votes before this one, which has made the node a leader.
        if (breach.id == "R26.votes" && handled.message.term < handled.replica->raft().term()) {
            return {Mechanism::vote_of_earlier_term, Mechanism::elected_without_quorum};
        }
        if (breach.id == "R6" && !handled.replica->leads()) {
            return Mechanisms{}
                .add_if(kind == raft::MessageKind::heartbeat, Mechanism::commit_by_heartbeat)
                .add_if(kind == raft::MessageKind::append, Mechanism::commit_by_append);
        }
    }
    if (const broker::Replica* const replica = scene.serving(breach.partition);
        replica != nullptr && breach.is_any_of({"R7", "R20"})) {
        return miscount(replica->raft(), breach.node, breach.index, breach.id == "R7");
    }
    if (breach.is_any_of({"R3", "B12"}) && scene.read_wrong_bytes) {
        return {Mechanism::damage_accepted};  // a start may leave reading an entry for later
    }
    if (breach.id == "B19.omitted" && omits_recent_follower(evidence, scene)) {
        return {Mechanism::follower_not_counted};
    }
    if (breach.is_any_of({"B18.few", "B18.overdue"}) && leads_without_own_commit(evidence, scene)) {
        return {Mechanism::old_watermark_shown};
    }
    if (breach.id == "R16.term") {
        return term_claimed_durable(evidence, scene, breach.partition);
    }
    if (breach.id == "R16.append") {
        return early_confirmation(evidence, scene, breach);
    }
    return {};
}

}  // namespace brokersim
