// Well-formed requests of administrators, and their answers by docs/reference/kafka-clients.md.
#include "broker_core/base/check.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/answer_parts.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::ApiKey;
using protocol::KafkaError;

namespace {

/// A topic name for a request.
struct Name {
    enum class Kind : std::uint8_t { existing, missing, illegal } kind;
    std::string text;
};

/// One name of each kind, in random order; the last ones may be left out.
std::vector<Name> draw_names(const CallDraw& draw) {
    std::array<std::string, 5> const illegal = {"", "..", "a b", "caf\xc3\xa9",
                                                std::string(250, 'x')};
    std::vector<Name> names = {{Name::Kind::existing, draw.topic().name},
                               {Name::Kind::missing, draw.coin() ? "No_such-topic.9" : "..."},
                               {Name::Kind::illegal, illegal[draw.random.below(illegal.size())]}};
    std::erase_if(names, [&](const Name& name) {
        return name.kind != Name::Kind::existing && draw.topics.find(name.text, 0);
    });
    std::swap(names.front(), names[draw.random.below(names.size())]);
    names.resize(1 + draw.random.below(names.size()), names.front());
    return names;
}

struct ByKind {
    KafkaError existing;
    KafkaError missing;
    KafkaError illegal;
};

ExpectedPart expect(const CallDraw& draw, const Name& name, const ByKind& errors) {
    if (name.kind == Name::Kind::existing) {
        return {{name.text, 0, errors.existing}, draw.partition};
    }
    return {{name.text, 0, name.kind == Name::Kind::missing ? errors.missing : errors.illegal}};
}

/// The answers of requests that read a topic.
constexpr ByKind when_read{KafkaError::none, KafkaError::unknown_topic_or_partition,
                           KafkaError::invalid_topic};

struct Config {
    std::string_view name;
    std::string value;
    bool is_default = false;
};

/// own, usual: the limits of the topic and the broker; 0: not set.
Config retention(std::string_view name, std::int64_t own, std::int64_t usual, bool is_unlimited) {
    std::int64_t const limit = own != 0 ? own : usual;
    return {name, std::to_string(is_unlimited || limit == 0 ? -1 : limit), own == 0};
}

std::vector<Config> topic_settings(const CallDraw& draw) {
    const broker::TopicConfig& topic = draw.topic();
    auto const ms = [](Duration time) {
        return time.nanoseconds() / 1'000'000 + (time.nanoseconds() % 1'000'000 > 0 ? 1 : 0);
    };
    return {{"cleanup.policy", "delete", true},
            {"compression.type", "producer", true},
            {"max.message.bytes", std::to_string(draw.tuning.message_max_bytes), true},
            {"message.timestamp.type", "CreateTime", true},
            {"min.insync.replicas", std::to_string(std::max(topic.min_insync_replicas, 1U)),
             topic.min_insync_replicas == 0},
            retention("retention.bytes", static_cast<std::int64_t>(topic.retention_bytes),
                      static_cast<std::int64_t>(draw.tuning.retention_bytes),
                      topic.retention_bytes == broker::TopicConfig::unlimited_bytes),
            retention("retention.ms", ms(topic.retention_time), ms(draw.tuning.retention_time),
                      topic.retention_time == broker::TopicConfig::unlimited_time)};
}

std::vector<Config> broker_settings(const CallDraw& draw) {
    return {{"auto.create.topics.enable", "false"},
            {"broker.id", std::to_string(draw.broker.value())},
            {"delete.topic.enable", "false"},
            {"message.max.bytes", std::to_string(draw.tuning.message_max_bytes)}};
}

/// Lets the resource ask for all of its settings, or for one and an unknown one. Returns the
/// content of the answer.
std::string draw_settings(const CallDraw& draw, std::vector<Config> settings,
                          protocol::ConfigResource& resource) {
    if (draw.coin()) {
        Config const chosen = settings[draw.random.below(settings.size())];
        settings = {chosen};
        resource.settings = {"no.such.setting", chosen.name};
    }
    std::string content;
    for (const Config& setting : settings) {
        content += setting_text(setting.name, setting.value, setting.is_default);
    }
    return content;
}

protocol::List<std::int32_t> ids_of(const std::vector<broker::BrokerId>& brokers) {
    protocol::List<std::int32_t> ids;
    for (broker::BrokerId const id : brokers) {
        ids.push_back(static_cast<std::int32_t>(id.value()));
    }
    return ids;
}

}  // namespace

std::int16_t CallDraw::version_of(ApiKey api, std::int16_t least) const {
    const protocol::OfferedApi& offered = *protocol::find_api(static_cast<std::int16_t>(api));
    return static_cast<std::int16_t>(
        random.between(std::max(least, offered.version_min), offered.version_max));
}

std::string CallDraw::text_of(ApiKey api, std::int16_t version) {
    return fmt::format("{} v{}", protocol::find_api(static_cast<std::int16_t>(api))->name, version);
}

AdminCall draw_api_versions(const CallDraw& draw) {
    std::string const software(draw.random.below(300), 's');  // its length may take two bytes
    AdminCall call = draw.call_of(protocol::ApiVersionsRequest{software, "1"},
                                  draw.version_of(ApiKey::api_versions));
    if (protocol::is_flexible(call.api, call.version) && draw.coin()) {
        // A tagged field of a later client, which the broker must skip (KIP-482): count, tag, size.
        call.frame.back() = std::byte{1};
        call.frame.insert(call.frame.end(), {std::byte{9}, std::byte{1}, std::byte{0xff}});
        protocol::end_frame(call.frame, 0);
    }
    call.parts.emplace_back();
    for (const protocol::OfferedApi& api : protocol::offered_apis) {
        call.parts.push_back({{.content = range_text(static_cast<std::int16_t>(api.key),
                                                     api.version_min, api.version_max)}});
    }
    return call;
}

AdminCall draw_metadata(const CallDraw& draw) {
    std::vector<Name> const names = draw_names(draw);
    protocol::MetadataRequest request{protocol::List<std::string_view>{}, draw.coin()};
    std::vector<ExpectedPart> parts;
    for (const Name& name : names) {
        request.topics->push_back(name.text);
        parts.push_back(expect(draw, name, when_read));
        parts.back().part.content = partitions_text(draw.topic().partitions);
    }
    if (draw.coin()) {
        request.topics->push_back(names.front().text);  // answered once
    }
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::metadata));
    call.parts = std::move(parts);
    return call;
}

AdminCall draw_describe_configs(const CallDraw& draw) {
    std::vector<Name> const names = draw_names(draw);
    protocol::DescribeConfigsRequest request{.include_synonyms = draw.coin()};
    std::vector<ExpectedPart> parts;
    for (const Name& name : names) {
        protocol::ConfigResource& resource = request.resources.add();
        resource = {protocol::resource_topic, name.text};
        parts.push_back(expect(draw, name, when_read));
        parts.back().part.index = resource.type;
        parts.back().part.content = draw_settings(draw, topic_settings(draw), resource);
    }
    // A broker describes itself and the defaults of the cluster, of which there are none.
    std::array<std::string, 3> const brokers = {std::to_string(draw.broker.value()), "",
                                                std::to_string(draw.broker.value() + 1)};
    std::size_t const which = draw.random.below(brokers.size());
    protocol::ConfigResource& resource = request.resources.add();
    resource = {protocol::resource_broker, brokers[which]};
    parts.push_back({{brokers[which], resource.type,
                      which == 2 ? KafkaError::invalid_request : KafkaError::none,
                      which == 0 ? draw_settings(draw, broker_settings(draw), resource) : ""}});
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::describe_configs));
    call.parts = std::move(parts);
    return call;
}

AdminCall draw_create_topics(const CallDraw& draw) {
    std::vector<Name> const names = draw_names(draw);
    protocol::CreateTopicsRequest request{.timeout_ms = 1000, .validate_only = draw.coin()};
    std::vector<ExpectedPart> parts;
    for (const Name& name : names) {
        request.topics.push_back(draw.coin()
                                     ? protocol::NewTopic{name.text, 1, 1}
                                     : protocol::NewTopic{.name = name.text,
                                                          .assignments = {{0, {1}}},
                                                          .settings = {{"retention.ms", "1"}}});
        parts.push_back(expect(draw, name,
                               {KafkaError::topic_already_exists, KafkaError::policy_violation,
                                KafkaError::invalid_topic}));
    }
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::create_topics));
    call.parts = std::move(parts);
    return call;
}

AdminCall draw_delete_topics(const CallDraw& draw) {
    std::vector<Name> const names = draw_names(draw);
    std::int16_t const version = draw.version_of(ApiKey::delete_topics);
    // As in Kafka with delete.topic.enable=false, whose own error code came with version 3.
    KafkaError const refusal =
        version >= 3 ? KafkaError::topic_deletion_disabled : KafkaError::invalid_request;
    protocol::DeleteTopicsRequest request{.timeout_ms = 1000};
    std::vector<ExpectedPart> parts;
    for (const Name& name : names) {
        request.names.push_back(name.text);
        parts.push_back(expect(draw, name,
                               {refusal, KafkaError::unknown_topic_or_partition,
                                KafkaError::unknown_topic_or_partition}));
    }
    AdminCall call = draw.call_of(request, version);
    call.parts = std::move(parts);
    return call;
}

AdminCall draw_create_partitions(const CallDraw& draw) {
    std::vector<Name> const names = draw_names(draw);
    protocol::CreatePartitionsRequest request{.timeout_ms = 1000, .validate_only = draw.coin()};
    std::vector<ExpectedPart> parts;
    for (const Name& name : names) {
        std::int64_t const more = draw.random.between(-1, 1);
        protocol::MorePartitions& topic = request.topics.add();
        topic = {name.text, static_cast<std::int32_t>(draw.topic().partitions + more)};
        if (draw.coin()) {
            topic.assignments = {{protocol::ReplicaAssignment{0, {1}}}};
        }
        parts.push_back(expect(
            draw, name,
            {more > 0 ? KafkaError::policy_violation : KafkaError::invalid_partitions,
             KafkaError::unknown_topic_or_partition, KafkaError::unknown_topic_or_partition}));
    }
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::create_partitions));
    call.parts = std::move(parts);
    return call;
}

AdminCall draw_list_reassignments(const CallDraw& draw) {
    protocol::ListReassignmentsRequest request;
    if (draw.coin()) {
        request.topics = {{{draw.topic().name, {draw.index(), -1}}}};
    }
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::list_partition_reassignments));
    for (const broker::PartitionInfo& info : draw.topics.partitions()) {
        if (!request.topics || info.id == draw.partition) {
            call.lists.push_back(info.id);
        }
    }
    return call;
}

AdminCall draw_move(const CallDraw& draw, Move move) {
    protocol::ReassignedPartition asked{draw.topics.partition(move.partition).index};
    if (!move.to.empty()) {
        asked.replicas = ids_of(move.to);
        std::swap((*asked.replicas)[0], (*asked.replicas)[draw.random.below(move.to.size())]);
    }
    protocol::AlterReassignmentsRequest request{.allow_replication_factor_change =
                                                    !move.keeps_count};
    request.topics.push_back({draw.topics.topic_of(move.partition).name, {asked}});
    AdminCall call = draw.call_of(
        request, draw.version_of(ApiKey::alter_partition_reassignments, move.keeps_count ? 1 : 0));
    call.text += move.to.empty() ? " that cancels" : " to " + brokers_text(move.to);
    call.move = std::move(move);
    return call;
}

AdminCall draw_wrong_reassignment(const CallDraw& draw) {
    const std::string& name = draw.topic().name;
    auto const replica =
        static_cast<std::int32_t>(draw.topics.partition(draw.partition).replicas.front().value());
    auto const stranger = static_cast<std::int32_t>(draw.topics.brokers() + 1);
    std::array<protocol::List<std::int32_t>, 4> const wrong = {
        {{}, {replica, replica}, {replica, stranger}, {-1}}};
    auto const missing = static_cast<std::int32_t>(draw.topic().partitions);
    protocol::AlterReassignmentsRequest request;
    request.topics.push_back(
        {name, {{draw.index(), wrong[draw.random.below(wrong.size())]}, {missing, {{replica}}}}});
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::alter_partition_reassignments));
    call.text += " with wrong replicas";
    call.parts = {{{name, draw.index(), KafkaError::invalid_replica_assignment},
                   draw.partition,
                   {KafkaError::leader_not_available}},
                  {{name, missing, KafkaError::unknown_topic_or_partition}}};
    return call;
}

AdminCall draw_call(RequestWord word, const CallDraw& draw) {
    switch (word) {
        case RequestWord::api_versions:
            return draw_api_versions(draw);
        case RequestWord::metadata:
            return draw_metadata(draw);
        case RequestWord::describe_configs:
            return draw_describe_configs(draw);
        case RequestWord::create_topics:
            return draw_create_topics(draw);
        case RequestWord::delete_topics:
            return draw_delete_topics(draw);
        case RequestWord::create_partitions:
            return draw_create_partitions(draw);
        case RequestWord::list_reassignments:
            return draw_list_reassignments(draw);
        case RequestWord::cancel_reassignment:
            return draw_move(draw, {draw.partition, {}});
        case RequestWord::wrong_reassignment:
            return draw_wrong_reassignment(draw);
        case RequestWord::unsupported_feature:
            return draw_unsupported_feature(draw);
        case RequestWord::invalid_batch:
            return draw_invalid_batch(draw);
        case RequestWord::too_long:
            return draw_too_long(draw);
        case RequestWord::other_version:
            return draw_other_version(draw);
        case RequestWord::unknown_api:
            return draw_unknown_api(draw);
        case RequestWord::malformed:
            return draw_malformed(draw);
        case RequestWord::any:
            break;
    }
    CHECK(word != RequestWord::any);
    return {};
}

}  // namespace brokersim
