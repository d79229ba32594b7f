// Finds messages in logs and on disks, and what datagrams carry.
#include "sim/run/story.h"

#include "broker_core/broker/notice.h"
#include "broker_core/raft/message.h"

#include <algorithm>

namespace brokersim {

using reports::Change;
using reports::Step;

namespace {

using broker::raft::MessageKind;
using reports::Cargo;

Cargo cargo_of(MessageKind kind) {
    switch (kind) {
        case MessageKind::pre_vote:
            return Cargo::pre_vote;
        case MessageKind::pre_vote_reply:
            return Cargo::pre_vote_reply;
        case MessageKind::vote:
            return Cargo::vote;
        case MessageKind::vote_reply:
            return Cargo::vote_reply;
        case MessageKind::timeout_now:
            return Cargo::timeout_now;
        case MessageKind::append:
            return Cargo::append;
        case MessageKind::append_reply:
            return Cargo::append_reply;
        case MessageKind::heartbeat:
            return Cargo::heartbeat;
        case MessageKind::heartbeat_reply:
            return Cargo::heartbeat_reply;
        case MessageKind::snapshot:
            return Cargo::snapshot;
        case MessageKind::snapshot_reply:
            return Cargo::snapshot_reply;
    }
    return Cargo::other;
}

/// Only a Raft message has a cargo.
reports::Flight flight_of(std::uint32_t from, std::uint32_t to, ByteSpan datagram) {
    reports::Flight flight{.from = from, .to = to};
    broker::raft::Received received;
    if (broker::is_notice(datagram) || datagram.size() <= broker::datagram_header_bytes ||
        !broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received)) {
        return flight;
    }
    const broker::raft::Message& message = received.message;
    flight.cargo = cargo_of(message.kind);
    flight.partition = broker::load_le<std::uint32_t>(datagram.data() + sizeof(std::uint64_t));
    flight.term = message.term.value();
    flight.last = message.index.value();
    flight.refused = message.reject;
    if (message.kind == MessageKind::append) {
        flight.first = message.index.value() + 1;
        flight.last = message.index.value() + received.entries.size();
    }
    return flight;
}

}  // namespace

std::uint64_t Story::Replica::shared_with(const FoldedLog& disk) {
    std::uint64_t index = std::min(last(), disk.last_index().value());
    while (index > start && at(index)->term != disk.at(broker::LogIndex{index})->term.value()) {
        --index;
    }
    return index;
}

void Story::begin(const broker::Topics& topics, const DiskTruth& truth) {
    on_topics(topics);
    truth_ = &truth;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        record_.outline.partitions.push_back(reports::Partition{
            topics.label(info.id), static_cast<std::uint32_t>(info.replicas.size())});
    }
    record_.outline.brokers = topics.brokers();
    replicas_.resize(std::size_t{record_.outline.brokers} * record_.outline.partitions.size(),
                     Replica{file_});
    probes_.resize(record_.outline.brokers);
    traffic_.begin(record_.outline.brokers, file_);
}

void Story::on_event(std::uint64_t number, Time time, const Work& work) {
    if (groups_) {
        groups_->catch_up(event_);
    }
    ClientStory::on_event(number, time, work);
}

void Story::on_phase(std::string_view name) {
    if (groups_) {
        groups_->catch_up(event_);
    }
    Chronicle::on_phase(name);
    if (name == "done") {  // free the memory for the judge, which runs next
        replicas_.clear();
        messages_.reset();
    }
}

void Story::add_positions(reports::Moment& moment) {
    if (moment.node > 0 && moment.partition < record_.outline.partitions.size()) {
        const Replica& state = replica(moment.node, moment.partition);
        moment.committed = state.committed;
        moment.synced = state.synced;
        moment.appended = state.last();
    }
}

void Story::rungs(Step step, std::uint32_t node, std::uint32_t incarnation, std::uint32_t partition,
                  std::uint64_t first, std::uint64_t last) {
    Replica& state = replica(node, partition);
    for (std::uint64_t index = first; index <= last; ++index) {
        const Entry* const entry = state.at(index);
        if (entry != nullptr) {
            rung(step, messages_->ids(entry->messages),
                 reports::Rung{.node = node,
                               .incarnation = incarnation,
                               .partition = partition,
                               .index = index,
                               .term = entry->term});
        }
    }
}

void Story::on_step(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) {
    for (const broker::Fact& fact : state.facts()) {
        const broker::Replica* const replica_of = state.replica(fact.partition);
        if (fact.kind == broker::FactKind::deleted) {
            on_deleted(node, incarnation, fact.partition.value());
        } else if (replica_of != nullptr) {
            on_fact(node, incarnation, *replica_of, fact);
        }
    }
    received_[node - 1].clear();
    if (detail_ != StoryDetail::messages && state.probes() != probes_[node - 1]) {
        record_.add_probe_hits(event_, node, probes_[node - 1], state.probes());
        probes_[node - 1] = state.probes();
    }
}

void Story::take_log(std::uint32_t node, std::uint32_t incarnation, const broker::Replica& state,
                     std::uint64_t first, std::uint64_t last, bool recovered) {
    std::uint32_t const partition = state.partition().value();
    Replica& mine = replica(node, partition);
    if (first != mine.last() + 1) {
        mine.start = first - 1;
        mine.log.truncate(0);
    }
    for (std::uint64_t index = first; index <= last; ++index) {
        const broker::raft::Entry& entry = state.raft().log().at(broker::LogIndex{index});
        Entry one{entry.term.value(), {}};
        if (!entry.control) {
            one.messages = messages_->of_batch(entry.payload, partition);
        }
        mine.log.push_back(one);
    }
    if (!recovered) {
        rungs(Step::appended, node, incarnation, partition, first, last);
    }
}

MessageIds Story::admitted_messages(std::uint32_t node, const broker::Replica& state,
                                    broker::LogIndex index) {
    // Looks for the batch in the log first, because it may come from an earlier request. Falls back
    // to the current request, because a buggy broker may not have appended the batch.
    std::uint32_t const partition = state.partition().value();
    const broker::raft::Log& log = state.raft().log();
    if (index > log.start() && index <= log.last_index() && !log.at(index).control) {
        return messages_->of_batch(log.at(index).payload, partition);
    }
    for (const auto& [of, messages] : received_[node - 1]) {
        if (of == partition) {
            return messages;
        }
    }
    return {};
}

void Story::on_recovered(std::uint32_t node, std::uint32_t incarnation,
                         const broker::Replica& state, std::uint64_t last) {
    std::uint32_t const partition = state.partition().value();
    Replica& mine = replica(node, partition);
    const broker::raft::Log& log = state.raft().log();
    // The disk may have been damaged, wiped or replaced while the broker was down.
    std::uint64_t kept = std::min(mine.last(), last);
    while (kept > std::max(mine.start, log.start().value()) &&
           mine.at(kept)->term != log.at(broker::LogIndex{kept}).term.value()) {
        --kept;
    }
    rungs(Step::lost, node, incarnation, partition, std::max(kept, mine.start) + 1, mine.last());
    mine.log.truncate(0);
    mine.start = log.start().value();
    take_log(node, incarnation, state, mine.start + 1, last, true);
    mine.exists = true;
    mine.committed = mine.start;
    mine.written = mine.shared_with(truth_->written_log(node, state.partition()));
    mine.synced = mine.shared_with(truth_->durable_log(node, state.partition()));
}

void Story::on_deleted(std::uint32_t node, std::uint32_t incarnation, std::uint32_t partition) {
    Replica& mine = replica(node, partition);
    if (mine.leads_in != 0) {
        moment(Change::stepped_down, node, incarnation, partition, mine.leads_in);
    }
    if (mine.exists) {
        moment(Change::deleted, node, incarnation, partition, 0);
    }
    mine = Replica{file_};
}

void Story::on_fact(std::uint32_t node, std::uint32_t incarnation, const broker::Replica& state,
                    const broker::Fact& fact) {
    std::uint32_t const partition = fact.partition.value();
    Replica& mine = replica(node, partition);
    switch (fact.kind) {
        case broker::FactKind::became_leader:
            mine.leads_in = fact.term.value();
            moment(Change::became_leader, node, incarnation, partition, fact.term.value());
            break;
        case broker::FactKind::stepped_down:
            mine.leads_in = 0;
            moment(Change::stepped_down, node, incarnation, partition, fact.term.value());
            break;
        case broker::FactKind::accepted:
            rung(Step::admitted, messages_->ids(admitted_messages(node, state, fact.index)),
                 reports::Rung{.node = node, .incarnation = incarnation, .partition = partition});
            break;
        case broker::FactKind::truncated: {
            std::uint64_t const first = std::max(fact.index.value(), mine.start + 1);
            rungs(Step::truncated, node, incarnation, partition, first, mine.last());
            if (first <= mine.last()) {
                mine.log.truncate(first - mine.start - 1);
            }
            mine.written = std::min(mine.written, first - 1);
            mine.synced = std::min(mine.synced, first - 1);
            break;
        }
        case broker::FactKind::appended:
            take_log(node, incarnation, state, fact.index.value(), fact.last.value(), false);
            break;
        case broker::FactKind::committed:
            rungs(Step::committed, node, incarnation, partition, mine.committed + 1,
                  fact.index.value());
            mine.committed = std::max(mine.committed, fact.index.value());
            record_.commits.push_back({event_, time_ns_, node, incarnation, partition,
                                       static_cast<std::uint32_t>(record_.outline.moments.size()),
                                       fact.term.value(), mine.committed, mine.synced,
                                       mine.last()});
            break;
        case broker::FactKind::serving:
            on_recovered(node, incarnation, state, fact.last.value());
            moment(Change::serving, node, incarnation, partition, fact.term.value());
            break;
        case broker::FactKind::installed:
            mine.log.truncate(0);
            mine.start = state.raft().log().start().value();
            break;
        case broker::FactKind::compacted:
        case broker::FactKind::log_start:
        case broker::FactKind::admin_accepted:
        case broker::FactKind::admin_refused:
        case broker::FactKind::transfer_failed:
        case broker::FactKind::contradicted:
        case broker::FactKind::diverged:
        case broker::FactKind::fate:
        case broker::FactKind::deleted:
            break;
    }
}

void Story::on_disk(std::uint32_t node, std::uint32_t incarnation) {
    for (std::uint32_t partition = 0; partition < record_.outline.partitions.size(); ++partition) {
        Replica& mine = replica(node, partition);
        broker::PartitionId const id{partition};
        std::uint64_t const written = mine.shared_with(truth_->written_log(node, id));
        // The media may still hold an earlier copy of an entry whose truncation is not synced yet.
        std::uint64_t const synced =
            std::min(written, mine.shared_with(truth_->durable_log(node, id)));
        if (written > mine.written) {
            rungs(Step::written, node, incarnation, partition, mine.written + 1, written);
        }
        if (synced > mine.synced) {
            rungs(Step::synced, node, incarnation, partition, mine.synced + 1, synced);
        }
        bool const grew = written > mine.written || synced > mine.synced;
        if (detail_ == StoryDetail::all && grew) {
            record_.disk_steps.push_back(
                reports::DiskStep{event_, time_ns_, node, partition, written, synced});
        }
        mine.written = written;
        mine.synced = synced;
    }
}

void Story::on_datagram_sent(std::uint32_t from, std::uint32_t to, ByteSpan bytes) {
    if (detail_ == StoryDetail::all) {
        traffic_.on_datagram_sent(flight_of(from, to, bytes));
    }
}

void Story::on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number) {
    traffic_.on_datagram_received(from, to, number);
}

void Story::on_node(std::uint32_t node, std::uint32_t incarnation, NodeChange change) {
    constexpr Change changes[] = {Change::started,    Change::start_failed, Change::crashed,
                                  Change::lost_power, Change::stopped,      Change::broke};
    bool const gone = change != NodeChange::started && change != NodeChange::start_failed;
    for (std::uint32_t partition = 0; gone && partition < record_.outline.partitions.size();
         ++partition) {
        Replica& mine = replica(node, partition);
        std::uint64_t const left =
            mine.shared_with(truth_->written_log(node, broker::PartitionId{partition}));
        // A write that was in flight may have reached the disk.
        rungs(Step::written, node, incarnation, partition, mine.written + 1, left);
        rungs(Step::lost, node, incarnation, partition, std::max(left, mine.start) + 1,
              mine.last());
        if (left < mine.last()) {
            mine.log.truncate(left > mine.start ? left - mine.start : 0);
        }
        mine.leads_in = 0;
        mine.written = left;
        mine.synced = mine.shared_with(truth_->durable_log(node, broker::PartitionId{partition}));
    }
    if (gone) {
        probes_[node - 1] = broker::Probes{};
    }
    moment(changes[static_cast<std::size_t>(change)], node, incarnation, 0, 0);
}

void Story::on_boot(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) {
    for (const broker::PartitionInfo& info : topics_->partitions()) {
        if (state.replica(info.id) != nullptr) {
            replica(node, info.id.value()).exists = true;
            moment(Change::opened, node, incarnation, info.id.value(), 0);
        }
    }
}

}  // namespace brokersim
