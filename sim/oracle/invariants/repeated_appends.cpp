// The order of appends, per leader and follower.
#include "sim/oracle/invariants/repeated_appends.h"

#include "broker_core/wal/frame.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::Member;
using broker::raft::Message;

RepeatedAppends::RepeatedAppends(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      // Where entries count before they are synced, followers lose some, and leaders do not wait.
      patience_{tuning.wal.durability == broker::Durability::fsync ? tuning.raft.heartbeat / 2
                                                                   : Duration{}},
      // A leader reads back entries of one segment at a time.
      append_bytes_{std::min(tuning.raft.max_append_bytes, tuning.wal.segment_bytes / 4)},
      followers_{topics_} {}

RepeatedAppends::Link& RepeatedAppends::link_of(PartitionId partition, const Message& message,
                                                const Member& leader, const Member& follower) {
    const InfoLog& memory = logs_.memory(leader.id.value(), partition);
    LogIndex const changed = memory.configuration_index(memory.last_index());
    Link& link = row_of(followers_.at(leader.id.value(), partition), follower).link;
    if (link.leader_disk != leader.disk) {
        link = Link{};
    }
    if (link.term != message.term || link.changed != changed) {
        // To a member that stayed, the leader still knows of earlier rejections.
        std::optional<Time> const refused =
            link.term == message.term ? link.refused_since : std::nullopt;
        link = Link{};
        link.leader_disk = leader.disk;
        link.term = message.term;
        link.changed = changed;
        link.refused_since = refused;
    }
    return link;
}

void RepeatedAppends::count_single(PartitionId partition, const Message& append, Link& link) {
    constexpr std::uint32_t most = 8;
    if (append.count == 0 || append.index < link.end) {
        return;
    }
    const InfoLog& memory = logs_.memory(append.from.value(), partition);
    const EntryInfo* const sent = memory.at(append.index.next());
    const EntryInfo* const next = memory.at(append.index.next().next());
    auto const bytes_of = [](const EntryInfo& entry) {
        constexpr std::uint64_t largest_control = 256;
        // A leader that reads entries back counts their whole frames.
        return broker::wal::frame_bytes(entry.control ? largest_control : entry.batch_bytes);
    };
    // The next one was stored before the leader sent anything else.
    bool const could_take_next = append.count == 1 && sent != nullptr && next != nullptr &&
                                 append.index.next() < link.leader_end &&
                                 bytes_of(*sent) + bytes_of(*next) <= append_bytes_;
    // A read ends with its segment, and each start of a broker begins one, however short.
    auto const begins_segment = [&](LogIndex index) {
        return std::ranges::any_of(truth_.files(append.from.value(), partition).segments,
                                   [&](const Segment& segment) {
                                       return segment.linked && segment.header.first_index == index;
                                   });
    };
    if (!could_take_next) {
        link.singles = 0;
    } else if (!begins_segment(append.index.next().next())) {
        ++link.singles;
    }
    link.leader_end = link.stored;
    violations_.checked(Rule::l5);
    if (link.singles == most) {
        violations_.add("L5.singles", append.from.value(), [&] {
            return fmt::format(
                "n{} sends n{} entries of {} one by one, up to {}, though it has more for it",
                append.from.value(), append.to.value(), topics_.label(partition),
                append.index.next().value());
        });
    }
}

void RepeatedAppends::on(const MessageSent<MessageKind::append>& event) {
    const auto& [node, partition, append, now] = event;
    if (logs_.has_ended(partition)) {
        return;
    }
    Link& link = link_of(partition, append, Member{append.from, append.from_disk},
                         Member{append.to, append.to_disk});
    count_single(partition, append, link);
    LogIndex const last = append.index + append.count;
    if (append.index >= link.end) {
        link.steady_at = link.end == LogIndex{} ? last : link.steady_at;
        link.end = last;
        return;
    }
    violations_.checked(Rule::l5);
    if (link.is_steady && (!link.refused_since || now < *link.refused_since + patience_)) {
        violations_.about(partition, append.index.next())
            .by(Mechanisms{}
                    .add_if(link.refused_since.has_value(), Mechanism::resent_at_rejection)
                    .add_if(!link.refused_since && link.has_late_reply,
                            Mechanism::reply_of_earlier_term))
            .add("L5.repeats", append.from.value(), [&] {
                return fmt::format(
                    "n{} sends n{} the entries of {} from {} on again, {}", append.from.value(),
                    append.to.value(), topics_.label(partition), append.index.next().value(),
                    link.refused_since ? "at the first rejection" : "though it rejected none");
            });
    }
    link.is_steady = false;
    link.refused_since.reset();
    link.end = last;
    link.steady_at = last;
}

void RepeatedAppends::on(const MessageSent<MessageKind::snapshot>& event) {
    const auto& [node, partition, snapshot, now] = event;
    Link& link = link_of(partition, snapshot, Member{snapshot.from, snapshot.from_disk},
                         Member{snapshot.to, snapshot.to_disk});
    if (link.end > snapshot.index) {
        link.end = snapshot.index;
        link.steady_at = snapshot.index;
        link.is_steady = false;
        link.refused_since.reset();
    }
}

void RepeatedAppends::on(const ReplyHandled<MessageKind::append_reply>& event) {
    const auto& [node, leader, reply, now] = event;
    Link& link = link_of(leader.partition(), reply, Member{reply.to, reply.to_disk},
                         Member{reply.from, reply.from_disk});
    link.stored = leader.wal().progress().stored();
    bool const has_sent = link.end != LogIndex{};  // since the change of members
    if (reply.reject) {
        link.refused_since = link.refused_since.value_or(now);
    } else if (has_sent && !link.is_steady && reply.index >= link.steady_at) {
        link.is_steady = true;
        link.has_late_reply = false;
    }
}

void RepeatedAppends::on(const StaleReply& event) {
    const auto& [node, leader, reply] = event;
    if (reply.kind == MessageKind::append_reply && reply.to.value() == node) {
        row_of(followers_.at(node, leader.partition()), Member{reply.from, reply.from_disk})
            .link.has_late_reply = true;
    }
}

}  // namespace brokersim
