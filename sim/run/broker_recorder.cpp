// Records what our broker adds to the log of a run: its replicas, disks, datagrams and groups.
//
// What a broker holds is read from its log in memory. What its disk holds comes from DiskTruth,
// which reads the bytes and relies on no broker's report.
#include "broker_core/broker/node.h"
#include "reports/diagnosis/timeline.h"
#include "reports/history.h"
#include "reports/judge/group_roster.h"
#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/disk_truth.h"
#include "sim/run/log_recorder.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

namespace brokersim {
namespace {

using broker::FactKind;
using broker::LogIndex;
using reports::Cargo;
using reports::Change;
using reports::GroupStep;
using reports::History;
using reports::OpKind;
using reports::OpType;

/// By raft::MessageKind.
constexpr std::array cargos = {Cargo::pre_vote,       Cargo::pre_vote_reply,  Cargo::vote,
                               Cargo::vote_reply,     Cargo::append,          Cargo::append_reply,
                               Cargo::heartbeat,      Cargo::heartbeat_reply, Cargo::snapshot,
                               Cargo::snapshot_reply, Cargo::timeout_now};

/// Copies the ops of consumer groups from the history into the timeline, with the events
/// in which they happened.
class GroupStory {
public:
    /// Both must outlive the last call of catch_up().
    GroupStory(const reports::History& history, reports::Timeline& timeline)
        : history_{history}, timeline_{timeline} {}

    /// Adds the ops that were recorded since the last call, which belong to this event.
    void catch_up(std::uint64_t event);
    /// From now on only the end of the run stops a member. The history has that as a crash, and no
    /// story does.
    void end_faults() { is_over_ = true; }

private:
    struct Client {
        std::uint32_t index;  // into Timeline::group_clients
        /// The outcome and the offsets of its latest commit.
        std::pair<reports::OpType, std::vector<reports::GroupStep::Part>> commit{};
        std::vector<std::uint32_t> reading{};  // partitions polled since its last assign or reset
    };

    Client& client_of(const reports::History::Op& op);
    [[nodiscard]] std::uint32_t partition_of(reports::KeyId key);
    [[nodiscard]] std::vector<reports::GroupStep::Part> parts_of(const reports::History::Op& op);
    /// Updates the client's state, and returns GroupStep::is_routine.
    static bool follow(Client& client, const reports::GroupStep& step);

    const reports::History& history_;
    reports::Timeline& timeline_;
    std::map<reports::ProcessId, Client> clients_;
    std::map<reports::KeyId, std::uint32_t> partitions_;
    std::uint32_t next_op_ = 0;
    bool is_over_ = false;
};

void GroupStory::catch_up(std::uint64_t event) {
    for (; next_op_ < history_.ops().size(); ++next_op_) {
        const History::Op& op = history_.ops()[next_op_];
        bool const is_poll = op.kind == OpKind::poll;
        if (is_poll ? op.type != OpType::ok || !clients_.contains(op.process)
                    : !reports::is_group_kind(op.kind) ||
                          history_.membership_of(op).group == History::none) {
            continue;
        }
        if (is_over_ && op.kind == OpKind::leave && op.type != OpType::ok) {
            continue;
        }
        History::Membership const stated =
            is_poll ? History::Membership{} : history_.membership_of(op);
        Client& client = client_of(op);
        GroupStep step{.event = event,
                       .time_ns = op.time,
                       .generation = std::max<std::int64_t>(stated.generation, -1),
                       .op = next_op_,
                       .client = client.index,
                       .kind = op.kind,
                       .type = op.type,
                       .to_latest = stated.to_latest,
                       .parts = parts_of(op)};
        step.is_routine = follow(client, step);
        timeline_.group_steps.push_back(std::move(step));
    }
}

GroupStory::Client& GroupStory::client_of(const History::Op& op) {
    auto const [at, is_new] = clients_.try_emplace(
        op.process, Client{static_cast<std::uint32_t>(timeline_.group_clients.size())});
    if (is_new) {
        const reports::Names& names = history_.names;
        timeline_.group_clients.push_back(
            {names.process_is_number(op.process) ? std::to_string(names.process_number(op.process))
                                                 : std::string{names.process_text(op.process)},
             std::string{names.free_text(history_.membership_of(op).group)}});
    }
    return at->second;
}

std::uint32_t GroupStory::partition_of(reports::KeyId key) {
    auto const [at, is_new] = partitions_.try_emplace(key);
    if (is_new) {
        auto const found = std::ranges::find(timeline_.partitions, history_.names.key_text(key),
                                             &reports::Partition::label);
        at->second = static_cast<std::uint32_t>(found - timeline_.partitions.begin());
    }
    return at->second;
}

std::vector<GroupStep::Part> GroupStory::parts_of(const History::Op& op) {
    std::vector<GroupStep::Part> parts;
    if (op.kind == OpKind::poll || op.kind == OpKind::handle) {
        for (const History::StoredPart& part : history_.parts(op)) {
            if (auto const records = history_.records(part.records); !records.empty()) {
                parts.push_back(
                    {partition_of(part.key), records.front().offset, records.back().offset});
            }
        }
    } else if (op.kind == OpKind::assign || op.kind == OpKind::subscribe) {
        for (reports::KeyId const key : history_.listed(op)) {
            parts.push_back({partition_of(key)});
        }
    } else {
        for (const auto& [key, offset] : history_.key_offsets(op)) {
            parts.push_back({partition_of(key), offset, offset});
        }
    }
    return parts;
}

bool GroupStory::follow(Client& client, const GroupStep& step) {
    if (step.kind == OpKind::commit) {
        std::pair const commit{step.type, step.parts};
        return step.type == OpType::invoke || std::exchange(client.commit, commit) == commit;
    }
    if (step.kind == OpKind::assign || step.kind == OpKind::reset) {
        std::erase_if(client.reading, [&](std::uint32_t partition) {
            return step.concerns(partition) == (step.kind == OpKind::reset);
        });
        client.commit = {};
        return false;
    }
    if (step.kind == OpKind::poll) {
        std::size_t const before = client.reading.size();
        for (const GroupStep::Part& part : step.parts) {
            if (std::ranges::count(client.reading, part.partition) == 0) {
                client.reading.push_back(part.partition);
            }
        }
        return client.reading.size() == before;
    }
    bool const is_request = step.kind == OpKind::join || step.kind == OpKind::committed;
    return step.kind == OpKind::handle || step.type == OpType::invoke ||
           (is_request && step.type != OpType::ok);
}

/// One partition on one node. The log holds the entries after `start`; `written`, `synced` and
/// `committed` are indexes of last entries.
struct RecordedReplica {
    struct Entry {
        std::uint64_t term = 0;
        MessageIds messages;
    };

    std::uint32_t node = 0;
    std::uint32_t partition = 0;
    SpillingList<Entry> log;
    std::uint64_t start = 0;
    std::uint64_t written = 0;
    std::uint64_t synced = 0;
    std::uint64_t committed = 0;
    std::uint64_t ever_committed = 0;  // each start commits these entries again, which is no news
    std::uint64_t leads_in = 0;        // the term in which it leads; 0: it does not lead
    bool exists = false;

    [[nodiscard]] std::uint64_t last() const { return start + log.size(); }
    [[nodiscard]] const Entry& at(std::uint64_t index) { return log[index - start - 1]; }
    void restart_behind(std::uint64_t index) {
        start = index;
        log.truncate(0);
    }
    /// The last index at which the disk agrees with this log. The disk may still hold a truncated
    /// suffix.
    [[nodiscard]] std::uint64_t shared_with(const FoldedLog& disk) {
        std::uint64_t index = std::min(last(), disk.last_index().value());
        while (index > start && at(index).term != disk.at(LogIndex{index})->term.value()) {
            --index;
        }
        return index;
    }
};

class BrokerRecorder final : public LogRecorder {
public:
    BrokerRecorder(LogDetail detail, std::shared_ptr<SpillFile> file)
        : LogRecorder{detail, file}, file_{std::move(file)} {}

    void begin(const broker::Topics& topics, const DiskTruth& truth) override {
        on_topics(topics);
        truth_ = &truth;
        tables.brokers = topics.brokers();
        for (const broker::PartitionInfo& info : topics.partitions()) {
            tables.partitions.push_back(
                {topics.label(info.id), static_cast<std::uint32_t>(info.replicas.size())});
        }
        nodes_.resize(topics.brokers());
        for (std::uint32_t node = 1; node <= topics.brokers(); ++node) {
            for (const broker::PartitionInfo& info : topics.partitions()) {
                nodes_[node - 1].replicas.push_back(no_replica(node, info.id.value()));
            }
        }
    }

    void on_history(const reports::History& history) override { groups_.emplace(history, tables); }

    void on_event(std::uint64_t number, Time time, const Work& work) override {
        add_group_steps();
        LogRecorder::on_event(number, time, work);
    }

    void on_phase(std::string_view name) override {
        add_group_steps();
        if (groups_ && name == "heal") {
            groups_->end_faults();
        }
        LogRecorder::on_phase(name);
        if (name == "done") {  // free the memory for the judge, which runs next
            nodes_.clear();
            messages_.reset();
        }
    }

    void on_node(std::uint32_t node, std::uint32_t incarnation, NodeChange change) override {
        RecordedNode& of = nodes_[node - 1];
        of.incarnation = incarnation;
        constexpr std::array changes = {Change::started,    Change::start_failed, Change::crashed,
                                        Change::lost_power, Change::stopped,      Change::broke};
        Change const what = changes.at(static_cast<std::size_t>(change));
        if (reports::ends_life(what)) {
            std::ranges::for_each(of.replicas, [this](RecordedReplica& one) { on_gone(one); });
        }
        add({.change = what, .node = node, .incarnation = incarnation});
    }

    void on_boot(std::uint32_t node, std::uint32_t /*incarnation*/,
                 const broker::Node& state) override {
        for (RecordedReplica& replica : nodes_[node - 1].replicas) {
            if (state.replica(broker::PartitionId{replica.partition}) != nullptr) {
                replica.exists = true;
                add_change(Change::opened, replica, 0);
            }
        }
    }

    void on_step(std::uint32_t node, std::uint32_t /*incarnation*/,
                 const broker::Node& state) override {
        RecordedNode& of = nodes_[node - 1];
        for (const broker::Fact& fact : state.facts()) {
            if (fact.kind == FactKind::deleted) {
                on_deleted(of.replicas[fact.partition.value()]);
            } else if (const broker::Replica* const replica = state.replica(fact.partition)) {
                on_fact(of.replicas[fact.partition.value()], *replica, fact);
            }
        }
        received_[node].clear();
    }

    void on_disk(std::uint32_t node, std::uint32_t /*incarnation*/) override {
        for (RecordedReplica& replica : nodes_[node - 1].replicas) {
            std::uint64_t const written = written_of(replica);
            // The media may still hold an earlier copy of an entry whose truncation is unsynced.
            std::uint64_t const synced = std::min(written, synced_of(replica));
            add_entries(Change::written, replica, replica.written, written);
            add_entries(Change::synced, replica, replica.synced, synced);
            if (detail_ == LogDetail::all &&
                (written > replica.written || synced > replica.synced)) {
                add({.change = Change::stored,
                     .node = node,
                     .partition = replica.partition,
                     .synced = synced,
                     .last = written});
            }
            replica.written = written;
            replica.synced = synced;
        }
    }

    void on_datagram_sent(std::uint32_t from, std::uint32_t to, ByteSpan bytes) override {
        if (detail_ != LogDetail::all) {
            return;
        }
        reports::Moment flight{.change = Change::flight, .node = from, .peer = to};
        broker::raft::Received received;
        std::optional<broker::PartitionId> const partition = datagram_partition(bytes);
        // Only a Raft message has a cargo.
        if (partition &&
            broker::raft::decode(bytes.subspan(broker::datagram_header_bytes), received)) {
            const broker::raft::Message& message = received.message;
            flight.cargo = cargos.at(static_cast<std::size_t>(message.kind));
            flight.refused = message.reject;
            flight.partition = partition->value();
            flight.term = message.term.value();
            flight.index = flight.cargo == Cargo::append ? message.index.value() + 1 : 0;
            flight.last = message.index.value() + received.entries.size();
        }
        in_flight_[{from, to, ++datagrams_sent_[{from, to}]}] = add(flight);
    }

    void on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number) override {
        // A duplicated datagram keeps its first arrival.
        if (auto const flight = in_flight_.extract({from, to, number})) {
            arrive(flight.mapped());
        }
    }

private:
    struct RecordedNode {
        std::uint32_t incarnation = 0;
        std::vector<RecordedReplica> replicas;  // by partition
    };

    [[nodiscard]] RecordedReplica no_replica(std::uint32_t node, std::uint32_t partition) const {
        return {node, partition, SpillingList<RecordedReplica::Entry>{file_}};
    }
    [[nodiscard]] std::uint64_t written_of(RecordedReplica& of) const {
        return of.shared_with(truth_->written_log(of.node, broker::PartitionId{of.partition}));
    }
    [[nodiscard]] std::uint64_t synced_of(RecordedReplica& of) const {
        return of.shared_with(truth_->durable_log(of.node, broker::PartitionId{of.partition}));
    }
    [[nodiscard]] reports::Moment stamp(Change change, const RecordedReplica& of) const {
        return {.change = change,
                .node = of.node,
                .incarnation = nodes_[of.node - 1].incarnation,
                .partition = of.partition};
    }

    void add_group_steps() {
        auto step = static_cast<std::uint32_t>(tables.group_steps.size());
        if (groups_) {
            groups_->catch_up(event_);
        }
        for (; step < tables.group_steps.size(); ++step) {
            add({.change = Change::group, .item = step});
        }
    }

    void add_change(Change change, const RecordedReplica& of, std::uint64_t term) {
        reports::Moment moment = stamp(change, of);
        moment.term = term;
        moment.index = of.committed;
        moment.synced = of.synced;
        moment.last = of.last();
        add(moment);
    }

    /// Adds a station of the messages in the entries behind `after`, up to `last`.
    void add_entries(Change station, RecordedReplica& of, std::uint64_t after, std::uint64_t last) {
        reports::Rung rung = stamp(station, of);
        for (rung.index = std::max(after, of.start) + 1; rung.index <= std::min(last, of.last());
             ++rung.index) {
            rung.term = of.at(rung.index).term;
            add_stations(rung, messages_->ids(of.at(rung.index).messages));
        }
    }

    /// Removes the entries behind `kept`, whose messages pass this station.
    void drop_behind(Change station, RecordedReplica& of, std::uint64_t kept) {
        add_entries(station, of, kept, of.last());
        of.log.truncate(std::clamp(kept, of.start, of.last()) - of.start);
    }

    /// Copies the entries behind the end of `of`, up to `last`.
    void take_entries(RecordedReplica& of, const broker::raft::Log& log, LogIndex last) {
        for (LogIndex index{of.last() + 1}; index <= last; ++index) {
            const broker::raft::Entry& entry = log.at(index);
            of.log.push_back(
                {entry.term.value(),
                 entry.control ? MessageIds{} : messages_->of_batch(entry.payload, of.partition)});
        }
    }

    /// A replica that does not serve has no log, so only the facts about entries read it.
    void on_fact(RecordedReplica& of, const broker::Replica& replica, const broker::Fact& fact) {
        std::uint64_t const index = fact.index.value();
        std::uint64_t const term = fact.term.value();
        if (fact.kind == FactKind::became_leader || fact.kind == FactKind::stepped_down) {
            bool const leads = fact.kind == FactKind::became_leader;
            of.leads_in = leads ? term : 0;
            add_change(leads ? Change::became_leader : Change::stepped_down, of, term);
        } else if (fact.kind == FactKind::accepted) {
            const broker::raft::Log& log = replica.raft().log();
            // The batch in the log may come from an earlier request, and a buggy broker may not
            // have appended that of the present one.
            bool const is_in_log = fact.index > log.start() && fact.index <= log.last_index() &&
                                   !log.at(fact.index).control;
            add_stations(stamp(Change::admitted, of),
                         messages_->ids(is_in_log ? messages_->of_batch(log.at(fact.index).payload,
                                                                        of.partition)
                                                  : received_[of.node][of.partition]));
        } else if (fact.kind == FactKind::truncated) {
            std::uint64_t const kept = std::max(index, of.start + 1) - 1;
            drop_behind(Change::truncated, of, kept);
            of.written = std::min(of.written, kept);
            of.synced = std::min(of.synced, kept);
        } else if (fact.kind == FactKind::appended) {
            if (index != of.last() + 1) {
                of.restart_behind(index - 1);
            }
            take_entries(of, replica.raft().log(), fact.last);
            add_entries(Change::appended, of, index - 1, of.last());
            of.ever_committed = std::min(of.ever_committed, index - 1);
        } else if (fact.kind == FactKind::committed) {
            add_entries(Change::committed, of, of.ever_committed, index);
            of.committed = std::max(of.committed, index);
            of.ever_committed = std::max(of.ever_committed, index);
            add_change(Change::commit_moved, of, term);
        } else if (fact.kind == FactKind::serving) {
            on_recovered(of, replica.raft().log(), fact.last);
            add_change(Change::serving, of, term);
        } else if (fact.kind == FactKind::installed) {
            of.restart_behind(replica.raft().log().start().value());
        }
    }

    void on_recovered(RecordedReplica& of, const broker::raft::Log& log, LogIndex last) {
        // The disk may have been damaged, wiped or replaced while the broker was down.
        std::uint64_t kept = std::min(of.last(), last.value());
        while (kept > std::max(of.start, log.start().value()) &&
               of.at(kept).term != log.at(LogIndex{kept}).term.value()) {
            --kept;
        }
        drop_behind(Change::lost, of, kept);
        of.restart_behind(log.start().value());
        take_entries(of, log, last);
        of.exists = true;
        of.committed = of.start;
        of.written = written_of(of);
        of.synced = synced_of(of);
    }

    void on_gone(RecordedReplica& of) {
        std::uint64_t const left = written_of(of);
        // A write that was in flight may have reached the disk.
        add_entries(Change::written, of, of.written, left);
        drop_behind(Change::lost, of, left);
        of.leads_in = 0;
        of.written = left;
        of.synced = synced_of(of);
    }

    void on_deleted(RecordedReplica& of) {
        if (of.leads_in != 0) {
            add_change(Change::stepped_down, of, of.leads_in);
        }
        if (of.exists) {
            add_change(Change::deleted, of, 0);
        }
        of = no_replica(of.node, of.partition);
    }

    std::shared_ptr<SpillFile> file_;
    const DiskTruth* truth_ = nullptr;
    std::optional<GroupStory> groups_;
    std::vector<RecordedNode> nodes_;  // by node - 1
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> datagrams_sent_;  // by link
    /// By link and number on it: the position of a flight that has not arrived.
    std::map<std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>, std::size_t> in_flight_;
};

}  // namespace

std::unique_ptr<LogRecorder> broker_recorder(LogDetail detail, std::shared_ptr<SpillFile> file) {
    return std::make_unique<BrokerRecorder>(detail, std::move(file));
}

}  // namespace brokersim
