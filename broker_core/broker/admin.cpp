// Carries out or refuses the requests of administrators.
#include "broker_core/broker/admin.h"

#include "broker_core/broker/topic_name.h"
#include "broker_core/groups/offset_table.h"

#include <algorithm>
#include <deque>

namespace broker {
namespace {

using protocol::KafkaError;

constexpr std::string_view operator_creates =
    "the operator of the brokers creates topics, clients cannot";
constexpr std::string_view partitions_are_fixed =
    "the number of partitions is fixed when a topic is created";

/// The first version of DeleteTopics whose clients know TOPIC_DELETION_DISABLED.
constexpr std::int16_t deletion_disabled_known = 3;

struct Setting {
    std::string_view name;
    std::string value;
    bool is_default = false;
};

/// A limit of 0 means none, which Kafka writes as -1.
std::string limit_text(std::uint64_t limit) {
    return limit == 0 ? "-1" : std::to_string(limit);
}

std::vector<Setting> settings_of(const TopicConfig& topic, const BrokerTuning& tuning) {
    constexpr std::uint64_t nanoseconds_per_ms = 1'000'000;
    auto const milliseconds = [](Duration time) {
        // Rounded up, because 0 would stand for no limit.
        return (static_cast<std::uint64_t>(time.nanoseconds()) + nanoseconds_per_ms - 1) /
               nanoseconds_per_ms;
    };
    bool const expires = topic.name != groups::offsets_topic;
    bool const own_bytes = topic.retention_bytes != 0;
    bool const own_time = topic.retention_time != Duration{};
    return {
        {"cleanup.policy", "delete", true},
        {"compression.type", "producer", true},
        {"max.message.bytes", std::to_string(tuning.message_max_bytes), true},
        {"message.timestamp.type", "CreateTime", true},
        {"min.insync.replicas", std::to_string(std::max(topic.min_insync_replicas, 1U)),
         topic.min_insync_replicas == 0},
        {"retention.bytes",
         !expires || topic.retention_bytes == TopicConfig::unlimited_bytes
             ? "-1"
             : limit_text(own_bytes ? topic.retention_bytes : tuning.retention_bytes),
         !own_bytes},
        {"retention.ms",
         !expires || topic.retention_time == TopicConfig::unlimited_time
             ? "-1"
             : limit_text(milliseconds(own_time ? topic.retention_time : tuning.retention_time)),
         !own_time}};
}

std::vector<Setting> settings_of(BrokerId broker, const BrokerTuning& tuning) {
    return {{"auto.create.topics.enable", "false"},
            {"broker.id", std::to_string(broker.value())},
            {"delete.topic.enable", "false"},
            {"message.max.bytes", std::to_string(tuning.message_max_bytes)}};
}

void add_all(protocol::List<std::int32_t>& list, const std::vector<BrokerId>& brokers) {
    for (BrokerId const broker : brokers) {
        list.push_back(static_cast<std::int32_t>(broker.value()));
    }
}

/// The brokers, ascending; nullopt if one is there twice, unknown, or cannot hold the partition.
std::optional<std::vector<BrokerId>> valid_replicas(const protocol::List<std::int32_t>& ids,
                                                    const std::vector<BrokerId>& hosts) {
    std::vector<BrokerId> brokers;
    for (std::int32_t const id : ids) {
        brokers.emplace_back(static_cast<std::uint32_t>(id));
    }
    std::sort(brokers.begin(), brokers.end());
    bool const valid = !brokers.empty() &&
                       std::adjacent_find(brokers.begin(), brokers.end()) == brokers.end() &&
                       std::includes(hosts.begin(), hosts.end(), brokers.begin(), brokers.end());
    return valid ? std::optional{brokers} : std::nullopt;
}

}  // namespace

void Admin::on_admin(Instant time, const AdminRequested& request) {
    Time const now = time.monotonic;
    bool const known = request.partition.value() < replicas_.size();
    const auto* const forced = std::get_if<ForceMembers>(&request.what);
    Replica* replica = nullptr;
    if (known) {
        replica = forced == nullptr ? replicas_.leading(request.partition)
                                    : replicas_.get(request.partition);
    }
    Result<void> begun = fail(ErrorCode::not_leader, "node: not a running leader");
    if (std::holds_alternative<CreatePartition>(request.what)) {
        if (known && env_.running()) {
            begun = lifecycle_.create(request.partition);
        }
    } else if (const auto* reassigned = std::get_if<ReassignPartition>(&request.what)) {
        if (known && env_.running()) {
            begun = members_.reassign(time, request.partition, reassigned->to);
        }
    } else if (replica != nullptr && env_.running()) {
        replicas_.touch(request.partition);
        if (forced != nullptr) {
            begun = replica->serving() ? replica->served().force_members(now, *forced)
                                       : fail(ErrorCode::busy, "replica: forced change of members");
        } else if (const auto* transfer = std::get_if<TransferLeadership>(&request.what)) {
            begun = replica->served().transfer_leadership(now, transfer->to);
        } else if (const auto* change = std::get_if<ChangeMembers>(&request.what)) {
            begun = replica->served().change_members(now, *change);
        } else if (const auto* deletion = std::get_if<DeleteRecords>(&request.what)) {
            begun = replica->served().delete_records(now, deletion->before);
        } else {
            begun = replica->served().delete_partition(now);
        }
    }
    Fact fact{begun ? FactKind::admin_accepted : FactKind::admin_refused, request.partition, Term{},
              LogIndex{}, LogIndex{}};
    fact.number = request.number;
    fact.reason = begun ? nullptr : begun.error().where;
    env_.facts.push_back(fact);
}

// ---------------------------------------------------------------------------------------------
// Topics

void Admin::on_create_topics(Instant now, const ClientRequest& request,
                             const protocol::CreateTopicsRequest& wanted) {
    protocol::CreateTopicsResponse response;
    for (const protocol::NewTopic& topic : wanted.topics) {
        protocol::TopicResult& result = response.topics.add();
        result.name = topic.name;
        if (leaders_.existing_topic(topic.name, now.monotonic) != nullptr) {
            result.error = KafkaError::topic_already_exists;
        } else if (is_invalid_topic(env_.topics, topic.name)) {
            result.error = KafkaError::invalid_topic;
        } else {
            result.error = KafkaError::policy_violation;
            result.error_message = operator_creates;
        }
    }
    connections_.respond(request, response);
}

void Admin::on_delete_topics(Instant now, const ClientRequest& request,
                             const protocol::DeleteTopicsRequest& wanted) {
    protocol::DeleteTopicsResponse response;
    for (std::string_view const name : wanted.names) {
        protocol::TopicResult& result = response.topics.add();
        result.name = name;
        if (leaders_.existing_topic(name, now.monotonic) == nullptr) {
            result.error = KafkaError::unknown_topic_or_partition;
        } else {
            result.error = request.header.api_version >= deletion_disabled_known
                               ? KafkaError::topic_deletion_disabled
                               : KafkaError::invalid_request;
        }
    }
    connections_.respond(request, response);
}

void Admin::on_create_partitions(Instant now, const ClientRequest& request,
                                 const protocol::CreatePartitionsRequest& wanted) {
    protocol::CreatePartitionsResponse response;
    for (const protocol::MorePartitions& more : wanted.topics) {
        protocol::TopicResult& result = response.topics.add();
        result.name = more.name;
        const TopicConfig* const topic = leaders_.existing_topic(more.name, now.monotonic);
        if (topic == nullptr) {
            result.error = KafkaError::unknown_topic_or_partition;
            continue;
        }
        bool const grows = more.count > static_cast<std::int64_t>(topic->partitions);
        result.error = grows ? KafkaError::policy_violation : KafkaError::invalid_partitions;
        result.error_message = partitions_are_fixed;
    }
    connections_.respond(request, response);
}

void Admin::on_describe_configs(Instant now, const ClientRequest& request,
                                const protocol::DescribeConfigsRequest& wanted) {
    protocol::DescribeConfigsResponse response;
    std::deque<std::vector<Setting>> texts;  // the response refers to them
    std::string const own_id = std::to_string(env_.self.value());
    for (const protocol::ConfigResource& resource : wanted.resources) {
        protocol::DescribedResource& described = response.resources.add();
        described.type = resource.type;
        described.name = resource.name;
        std::int8_t own_source = protocol::source_broker;
        if (resource.type == protocol::resource_topic) {
            const TopicConfig* const topic = leaders_.existing_topic(resource.name, now.monotonic);
            if (topic == nullptr) {
                described.error = is_invalid_topic(env_.topics, resource.name)
                                      ? KafkaError::invalid_topic
                                      : KafkaError::unknown_topic_or_partition;
                continue;
            }
            texts.push_back(settings_of(*topic, env_.tuning.broker));
            own_source = protocol::source_topic;
        } else if (resource.type == protocol::resource_broker && resource.name == own_id) {
            texts.push_back(settings_of(env_.self, env_.tuning.broker));
        } else if (resource.type == protocol::resource_broker && resource.name.empty()) {
            continue;  // the dynamic defaults of the cluster: there are none
        } else {
            described.error = KafkaError::invalid_request;
            described.error_message = "this broker describes topics and itself";
            continue;
        }
        for (const Setting& setting : texts.back()) {
            const auto& names = resource.settings;
            if (names && !names->empty() &&
                std::find(names->begin(), names->end(), setting.name) == names->end()) {
                continue;
            }
            protocol::DescribedSetting& each = described.settings.add();
            each.name = setting.name;
            each.value = setting.value;
            each.is_default = setting.is_default;
            each.source = setting.is_default ? protocol::source_default : own_source;
        }
    }
    connections_.respond(request, response);
}

// ---------------------------------------------------------------------------------------------
// Reassignments

protocol::ReassignedPartitionResult Admin::alter_reassignment(
    Instant now, std::string_view topic, const protocol::ReassignedPartition& asked,
    ReplicaCount count) {
    protocol::ReassignedPartitionResult result{.index = asked.index};
    auto const refuse = [&](KafkaError error, std::string_view why) {
        result.error = error;
        result.error_message = why;
        return result;
    };
    std::optional<PartitionId> const partition = env_.topics.find(topic, asked.index);
    if (!partition || replicas_.is_deleted(*partition) ||
        leaders_.existing_topic(topic, now.monotonic) == nullptr) {
        return refuse(KafkaError::unknown_topic_or_partition, "there is no such partition");
    }
    if (!env_.running()) {  // it sends no more notices
        return refuse(KafkaError::leader_not_available, "this broker stops: ask another one");
    }
    if (members_.is_catching_up(*partition, now.monotonic)) {
        return refuse(KafkaError::leader_not_available,
                      "this broker is catching up with the partition: ask another one, or later");
    }
    bool const is_under_way = members_.reassigning(*partition, now.monotonic).is_under_way();
    std::vector<BrokerId> const voters = leaders_.leadership_of(*partition, now.monotonic).voters;
    std::vector<BrokerId> to = voters;
    if (asked.replicas) {
        auto const replicas =
            valid_replicas(*asked.replicas, env_.topics.partition(*partition).hosts);
        if (!replicas) {
            return refuse(KafkaError::invalid_replica_assignment,
                          "the replicas must be brokers of this cluster, each at most once");
        }
        if (count == ReplicaCount::stays && replicas->size() != voters.size()) {
            return refuse(KafkaError::invalid_replication_factor,
                          "the request forbids another number of replicas");
        }
        to = *replicas;
    } else if (!is_under_way) {
        return refuse(KafkaError::no_reassignment_in_progress, "there is nothing to cancel");
    } else if (const Reassignment* const known = members_.reassignments().find(*partition);
               known == nullptr || known->from != voters) {
        return refuse(KafkaError::reassignment_in_progress,
                      "too late to cancel: the new replicas have the log and take over now");
    }
    if (!members_.reassign(now, *partition, to)) {
        return refuse(KafkaError::leader_not_available,
                      "the partition has no leader, which has to change its replicas");
    }
    return result;
}

void Admin::on_alter_reassignments(Instant now, const ClientRequest& request,
                                   const protocol::AlterReassignmentsRequest& wanted) {
    Unrecorded& waiting =
        unrecorded_.emplace_back(Unrecorded{request.connection, connections_.open_slot(request)});
    protocol::AlterReassignmentsResponse& response = waiting.response;
    response.allow_replication_factor_change = wanted.allow_replication_factor_change;
    for (const protocol::ReassignedTopic& topic : wanted.topics) {
        protocol::ReassignedTopicResult& result = response.topics.add();
        result.name = waiting.names.emplace_back(topic.name);
        for (const protocol::ReassignedPartition& partition : topic.partitions) {
            result.partitions.push_back(alter_reassignment(now, topic.name, partition,
                                                           wanted.allow_replication_factor_change
                                                               ? ReplicaCount::may_change
                                                               : ReplicaCount::stays));
            if (result.partitions[result.partitions.size() - 1].error == KafkaError::none) {
                waiting.wishes.push_back(
                    *members_.reassignments().find(*env_.topics.find(topic.name, partition.index)));
            }
        }
    }
    answer_recorded();
}

void Admin::answer_recorded() {
    const Recorded* const recorded = env_.config.recorded;
    auto const is_recorded = [&](const Reassignment& wish) {
        auto const stored = recorded->wishes.find(wish.partition);
        return stored != recorded->wishes.end() && !wish.is_newer_than(stored->second.wish);
    };
    std::erase_if(unrecorded_, [&](const Unrecorded& waiting) {
        if (recorded != nullptr && !std::ranges::all_of(waiting.wishes, is_recorded)) {
            return connections_.find(waiting.connection, waiting.slot) == nullptr;
        }
        connections_.respond(waiting.connection, waiting.slot, waiting.response);
        return true;
    });
}

void Admin::on_list_reassignments(Instant now, const ClientRequest& request,
                                  const protocol::ListReassignmentsRequest& wanted) {
    protocol::ListReassignmentsResponse response;
    auto const is_wanted = [&](const PartitionInfo& info) {
        if (!wanted.topics) {
            return true;
        }
        std::string_view const name = env_.topics.topic_of(info.id).name;
        return std::any_of(wanted.topics->begin(), wanted.topics->end(), [&](const auto& topic) {
            return topic.name == name && std::find(topic.partitions.begin(), topic.partitions.end(),
                                                   info.index) != topic.partitions.end();
        });
    };
    protocol::OngoingReassignmentsOfTopic* of_topic = nullptr;
    for (const auto& [partition, known] : members_.reassignments().known()) {
        const PartitionInfo& info = env_.topics.partition(partition);
        Reassigning const state = members_.reassigning(partition, now.monotonic);
        if (!state.is_under_way() || !is_wanted(info)) {
            continue;
        }
        std::string_view const name = env_.topics.topic_of(partition).name;
        if (of_topic == nullptr || of_topic->name != name) {
            of_topic = &response.topics.add();
            of_topic->name = name;
        }
        protocol::OngoingReassignment& ongoing = of_topic->partitions.add();
        ongoing.index = info.index;
        add_all(ongoing.replicas, state.replicas);
        add_all(ongoing.adding, state.adding);
        add_all(ongoing.removing, state.removing);
    }
    connections_.respond(request, response);
}

}  // namespace broker
