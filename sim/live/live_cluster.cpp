// Derives the cluster's state from metadata, process states and probe counts.
#include "sim/live/live_cluster.h"

#include "broker_core/posix/machine_tuning.h"
#include "broker_core/protocol/reassignments.h"
#include "sim/live/kafka.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

namespace brokersim {
namespace {

using namespace std::chrono_literals;
using broker::Probe;
using Metadata = std::vector<PartitionMetadata>;  // by partition id

/// Asks a cluster about the topics of a run, and about no others.
class MetadataClient {
public:
    MetadataClient(const broker::Topics& topics, const KafkaAccess& access)
        : topics_{topics},
          // By default, an unresponsive broker would block the connection for a minute.
          client_{connect_kafka(
              RD_KAFKA_PRODUCER, access, "brokersim-watch",
              {{"socket.timeout.ms", "2000"}, {"api.version.request.timeout.ms", "2000"}})},
          handles_{topics_of(client_.get(), topics)} {}

    /// Returns nullopt if no broker answers in time. Blocks.
    [[nodiscard]] std::optional<Metadata> ask(int timeout_ms) const {
        KafkaMetadata const answer = ask_metadata(client_.get(), "", timeout_ms);
        if (!answer) {
            return std::nullopt;
        }
        Metadata found(topics_.partitions().size());
        for (const auto& topic : listed((*answer)->topics, (*answer)->topic_cnt)) {
            // Until a Kafka broker hears from its controller, it lists neither brokers nor topics.
            bool const is_complete =
                (*answer)->broker_cnt > 0 && (topic.err == RD_KAFKA_RESP_ERR_NO_ERROR ||
                                              topic.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
            for (std::int32_t i = 0; auto const id = topics_.find(topic.topic, i); ++i) {
                found[id->value()].is_denied = is_complete;
            }
            for (const auto& partition : listed(topic.partitions, topic.partition_cnt)) {
                auto const replicas = listed(partition.replicas, partition.replica_cnt);
                bool const is_valid = partition.err == RD_KAFKA_RESP_ERR_NO_ERROR ||
                                      partition.err == RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE;
                if (auto const id = topics_.find(topic.topic, partition.id)) {
                    found[id->value()] =
                        is_valid ? PartitionMetadata{partition.leader, {std::from_range, replicas}}
                                 : PartitionMetadata{};
                }
            }
        }
        return found;
    }

private:
    const broker::Topics& topics_;
    KafkaClient client_;
    std::vector<KafkaTopic> handles_;  // librdkafka requests only topics that have a handle
};

}  // namespace

LiveCluster::LiveCluster(const Setting& setting, const LiveStage& stage, const LiveHosts& hosts,
                         Observations& observations, std::function<bool()> has_requests)
    : setting_{setting},
      stage_{stage},
      hosts_{hosts},
      observations_{observations},
      has_requests_{std::move(has_requests)},
      partitions_(setting.topics.partitions().size()),
      all_(partitions_.size()) {
    std::ranges::iota(all_, 0U);
}

// ---------------------------------------------------------------------------------------------
// Watching

void LiveCluster::watch_leaders() {
    // An unresponsive broker blocks the watch for a whole timeout. So that grows only while the
    // cluster has never answered in time.
    auto poll = [client = MetadataClient{setting_.topics, stage_.watch}, timeout_ms = 500,
                 has_answered = false](Metadata& latest, const std::stop_token&) mutable {
        if (std::optional<Metadata> answer = client.ask(timeout_ms)) {
            latest = std::move(*answer);
            has_answered = true;
        } else if (!has_answered) {
            timeout_ms = std::min(2 * timeout_ms, 2'000);
        }
    };
    metadata_.emplace(Metadata(all_.size()), 40ms, std::move(poll));
}

std::vector<bool> LiveCluster::denied_by_all(const std::stop_token& stop) const {
    // The time that a broker has to accept a connection and answer ApiVersions and Metadata.
    constexpr int timeout_ms = 4'000;
    std::vector<bool> denied;
    for (const PartitionMetadata& partition : metadata_->latest()) {
        denied.push_back(partition.is_denied);
    }
    for (const BrokerAddress& broker : stage_.direct) {
        std::optional<Metadata> answer;
        try {
            // librdkafka chooses the broker that it asks, so each one needs a client of its own.
            if (std::ranges::contains(denied, true) && !stop.stop_requested()) {
                answer =
                    MetadataClient{setting_.topics, {broker.text(), stage_.watch.properties}}.ask(
                        timeout_ms);
            }
        } catch (const CommandError&) {
            answer.reset();  // the client could not be created
        }
        for (std::size_t i = 0; i < denied.size(); ++i) {
            denied[i] = denied[i] && answer && (*answer)[i].is_denied;
        }
    }
    return denied;
}

void LiveCluster::watch_for_vanishing() {
    using Clock = std::chrono::steady_clock;
    static constexpr auto pause = 250ms;
    auto poll = [this, last_possible = std::vector(all_.size(), Clock::now())](
                    std::vector<bool>& vanished, const std::stop_token& stop) mutable {
        Clock::time_point const asked = Clock::now();
        std::vector<bool> const denied = denied_by_all(stop);
        for (std::size_t i = 0; i < denied.size(); ++i) {
            last_possible[i] = denied[i] ? last_possible[i] : Clock::now();
            vanished[i] = vanished[i] || asked - last_possible[i] > denied_for + pause;
        }
    };
    vanished_.emplace(std::vector<bool>(all_.size()), pause, std::move(poll));
}

void LiveCluster::stop_watching() {
    vanished_.reset();
    metadata_.reset();
}

void LiveCluster::look() {
    Metadata const metadata = metadata_ ? metadata_->latest() : Metadata{};
    for (std::uint32_t id = 0; id < metadata.size(); ++id) {
        look_at(id, metadata[id]);
    }
    std::vector<bool> const vanished = vanished_ ? vanished_->latest() : std::vector<bool>{};
    for (std::uint32_t id = 0; id < vanished.size(); ++id) {
        if (vanished[id] && !std::exchange(partitions_[id].has_vanished, true)) {
            setting_.trace.line(
                [&] { return setting_.topics.label(broker::PartitionId{id}) + " has vanished"; });
        }
    }
}

void LiveCluster::look_at(std::uint32_t id, const PartitionMetadata& metadata) {
    auto const label = [&] { return setting_.topics.label(broker::PartitionId{id}); };
    std::optional<std::uint32_t> const leader = host_of(stage_.direct, metadata.leader);
    if (!leader && metadata.leader >= 0) {
        fail_with(
            ExitCode::environment,
            "broker {} leads {}, but the cluster did not list it at the start; run again when "
            "all brokers are up",
            metadata.leader, label());
    }
    std::vector<std::uint32_t> replicas;
    for (std::uint32_t host = 0; host < brokers(); ++host) {
        if (std::ranges::contains(metadata.replicas, stage_.direct[host].id)) {
            replicas.push_back(host);
        }
    }
    Partition& partition = partitions_[id];
    if (leader && leader != partition.leader) {
        observations_.happened(
            {LiveEvent::Kind::leader, setting_.now_ns(), *leader + 1, id, replicas.size() == 1});
        setting_.trace.line([&] { return fmt::format("n{} leads {}", *leader + 1, label()); });
        setting_.faults.on_leader(*leader, id);
        leader_changes_ += partition.last_leader && partition.last_leader != leader ? 1U : 0U;
        partition.last_leader = leader;
    }
    partition.leader = leader;
    if (!replicas.empty()) {  // a partition without a leader lists none
        partition.replicas = std::move(replicas);
    }
}

// ---------------------------------------------------------------------------------------------
// Queries

bool LiveCluster::has_any_vanished() const {
    return std::ranges::any_of(partitions_, &Partition::has_vanished);
}

std::optional<std::uint32_t> LiveCluster::leader_of(std::uint32_t partition) const {
    const std::optional<std::uint32_t>& leader = partitions_[partition].leader;
    return leader && is_up(*leader) ? leader : std::nullopt;
}

std::string LiveCluster::leaderless() const {
    auto const found = std::ranges::find_if(
        all_, [this](std::uint32_t id) { return !leader_of(id) && !has_vanished(id); });
    return found == all_.end() ? "" : setting_.topics.label(broker::PartitionId{*found});
}

std::vector<std::uint32_t> LiveCluster::voters_of(std::uint32_t partition) const {
    std::vector<std::uint32_t> voters = partitions_[partition].replicas;
    if (voters.empty()) {
        for (broker::BrokerId const replica : replicas_of(partition)) {
            voters.push_back(replica.value() - 1);
        }
        std::ranges::sort(voters);
    }
    return voters;
}

std::optional<PartitionView> LiveCluster::partition_view(std::uint32_t partition) const {
    return leader_of(partition).transform([&](std::uint32_t leader) {
        PartitionView view{leader, {}, {}, broker::Offset{}};
        for (std::uint32_t const replica : partitions_[partition].replicas) {
            view.members.voters.push_back(member(replica));
        }
        return view;
    });
}

std::uint64_t LiveCluster::disk_activity(std::uint32_t host) const {
    const broker::Probes& probes = hosts_[host].seen.probes;
    return probes.count(Probe::wal_write_submitted) + probes.count(Probe::wal_sync_started);
}

std::uint64_t LiveCluster::disk_completions(std::uint32_t host) const {
    const broker::Probes& probes = hosts_[host].seen.probes;
    return probes.count(Probe::wal_write_submitted) + probes.count(Probe::wal_sync_done);
}

std::uint32_t LiveCluster::in_flight(std::uint32_t host, std::uint32_t kinds) const {
    constexpr std::uint32_t of_process = bit_of(ArmOn::recovery) | bit_of(ArmOn::shutdown);
    std::uint32_t found = 0;
    if (is_up(host) && !is_serving(host)) {
        found |= bit_of(ArmOn::recovery);
    }
    if (hosts_[host].state == LiveHost::State::stopping) {
        found |= bit_of(ArmOn::shutdown);
    }
    // Apart from recovery and shutdown, a broker's activity is invisible from outside. Assume that
    // it does every other kind of work while a client waits for a response.
    if ((kinds & ~of_process) != 0 && is_up(host) && has_requests_()) {
        found |= ~of_process;
    }
    return found & kinds;
}

Duration LiveCluster::largest_election_timeout() const {
    static broker::RaftTuning const raft = broker::posix::machine_tuning().raft;
    return raft.election_timeout + raft.election_jitter;
}

// ---------------------------------------------------------------------------------------------
// Reassignments

bool LiveCluster::administrate(const broker::AdminRequested& request) {
    const auto* const change = std::get_if<broker::ChangeMembers>(&request.what);
    if (change == nullptr) {
        unsupported();
    }
    return reassign({.partition = request.partition, .to = brokers_of(change->voters)}) ==
           Reply::accepted;
}

AdminControl::Reply LiveCluster::reassign(const MoveOrder& order) {
    namespace protocol = broker::protocol;
    auto const asked = std::ranges::find_if(
        hosts_.all(), [](const LiveHost& host) { return host.serves() && host.pauses.empty(); });
    if (asked == hosts_.all().end()) {
        return Reply::refused;
    }
    protocol::AlterReassignmentsRequest request;
    protocol::ReassignedTopic& topic = request.topics.add();
    topic.name = setting_.topics.topic_of(order.partition).name;
    protocol::ReassignedPartition& partition = topic.partitions.add();
    partition.index = setting_.topics.partition(order.partition).index;
    partition.replicas.emplace();
    for (broker::BrokerId const id : order.to) {
        partition.replicas->push_back(static_cast<std::int32_t>(id.value()));
    }
    // A broker answers such a request at once.
    BrokerSocket socket{stage_.direct.begin()[asked - hosts_.all().begin()], 500ms};
    auto const answer = socket.ask<protocol::AlterReassignmentsResponse>(
        request, 0, BrokerSocket::Header::with_tags);
    bool const accepts = answer && answer->error == protocol::KafkaError::none &&
                         answer->topics.size() == 1 && answer->topics[0].partitions.size() == 1 &&
                         answer->topics[0].partitions[0].error == protocol::KafkaError::none;
    return accepts ? Reply::accepted : Reply::refused;
}

}  // namespace brokersim
