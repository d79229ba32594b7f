// The requests of administrators, and the reactions to them by docs/reference/kafka-clients.md.
#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/answer_parts.h"
#include "sim/clients/batch_compression.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
using broker::Bytes;
using broker::store_be;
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

// ---------------------------------------------------------------------------------------------
// Requests that no broker serves. None of them holds a batch that a correct broker appends.

// Positions in a request frame whose client id is "admin".
constexpr std::size_t key_at = protocol::frame_length_size_bytes;
constexpr std::size_t version_at = key_at + 2;
constexpr std::size_t client_id_at = version_at + 6;
constexpr std::size_t body_at = client_id_at + 7;

template <class Choices>
auto draw_one(const CallDraw& draw, const Choices& choices) {
    return choices[draw.random.below(choices.size())];
}

/// The records of one partition in a produce request, and the error that they deserve.
struct Batch {
    Bytes bytes;
    KafkaError error;
};

Bytes valid_batch(std::size_t value_bytes) {
    Bytes const value(value_bytes, std::byte{'v'});
    broker::partition::Record const record{.value = value, .timestamp_ms = 1};
    Bytes batch;
    broker::partition::encode_batch(batch, {}, {&record, 1});
    return batch;
}

Batch draw_flawed_batch(const CallDraw& draw) {
    using namespace broker::partition;
    using namespace batch_layout;
    Bytes batch = valid_batch(8);
    auto const with_crc = [&batch] {
        set_max_timestamp(batch, 1);
        return Batch{batch, KafkaError::invalid_record};
    };
    switch (draw.random.below(13)) {
        case 0:
            batch.resize(draw.coin() ? 0 : draw.random.below(batch.size()));
            return {batch, KafkaError::corrupt_message};
        case 1:
            batch[crc_at + draw.random.below(batch.size() - crc_at)] ^= std::byte{1};
            return {batch, KafkaError::corrupt_message};
        case 2:
            store_be(&batch[length_at], static_cast<std::int32_t>(draw.tuning.message_max_bytes));
            return {batch, KafkaError::message_too_large};
        case 3:
            broker::append(batch, valid_batch(8));
            return {batch, KafkaError::invalid_record};
        case 4:
            batch[magic_at] = std::byte{1};
            return with_crc();
        case 5:
            store_be<std::int32_t>(&batch[records_count_at], draw.coin() ? 0 : 2);
            return with_crc();
        case 6:
            store_be(&batch[attributes_at],
                     draw.coin() ? attribute_control : attribute_transactional);
            return with_crc();
        case 7:
            store_be<std::int64_t>(&batch[producer_id_at], 1);  // without epoch and sequence
            return with_crc();
        case 8:
            store_be(&batch[attributes_at], attribute_codec_mask);  // no codec has this number
            return with_crc();
        case 9:  // names a codec, and is not compressed
            store_be(&batch[attributes_at], static_cast<std::uint16_t>(Codec::gzip));
            return with_crc();
        case 10:
            store_be(&batch[length_at], draw.coin() ? -1 : static_cast<std::int32_t>(batch.size()));
            return {batch, KafkaError::corrupt_message};
        default:  // the length, offset delta or header count of the record is wrong
            batch[draw_one(draw, std::array{records_at, records_at + 3, batch.size() - 1})] ^=
                std::byte{2};
            if (draw.coin()) {
                compress_batch(batch, Codec::lz4);
            }
            return with_crc();
    }
}

/// Sends all batches to the drawn partition.
AdminCall produce_call(const CallDraw& draw, protocol::ProduceRequest request, std::int16_t version,
                       const std::vector<Batch>& batches) {
    request.timeout_ms = 100;
    protocol::ProduceTopic& topic = request.topics.add();
    topic.name = draw.topic().name;
    std::vector<ExpectedPart> parts;
    for (const Batch& batch : batches) {
        topic.partitions.push_back({draw.index(), batch.bytes});
        bool const is_old = version < protocol::produce_version_of_batches;
        parts.push_back({{draw.topic().name, draw.index(),
                          is_old ? KafkaError::unsupported_version : batch.error},
                         draw.partition,
                         {KafkaError::not_leader_or_follower}});
    }
    AdminCall call = draw.call_of(request, version);
    call.parts = std::move(parts);
    return call;
}

std::int16_t draw_version_of_batches(const CallDraw& draw) {
    return draw.version_of(ApiKey::produce, protocol::produce_version_of_batches);
}

AdminCall draw_invalid_batch(const CallDraw& draw) {
    std::int16_t const version = draw_version_of_batches(draw);
    bool const is_too_large = draw.random.below(32) == 0;  // rarely, as it takes a megabyte
    AdminCall call = produce_call(draw, {.acks = 1}, version,
                                  {is_too_large ? Batch{valid_batch(draw.tuning.message_max_bytes),
                                                        KafkaError::message_too_large}
                                                : draw_flawed_batch(draw)});
    call.text += " with an invalid batch";
    return call;
}

// ---------------------------------------------------------------------------------------------
// Well-formed requests to break

AdminCall draw_transactional_id(const CallDraw& draw) {
    AdminCall call = draw.call_of(protocol::InitProducerIdRequest{"t"},
                                  draw.version_of(ApiKey::init_producer_id));
    call.parts = {{{.error = KafkaError::invalid_request}}};
    return call;
}

AdminCall draw_special_timestamp(const CallDraw& draw) {
    protocol::ListOffsetsRequest request;
    auto const missing = static_cast<std::int32_t>(draw.topic().partitions);
    std::int64_t const special = draw.random.between(protocol::timestamp_special_min, -3);
    std::int16_t const version = draw.version_of(ApiKey::list_offsets);
    bool const names_epoch = version >= 4 && draw.coin();  // one that no leader has reached
    request.topics.push_back(
        {draw.topic().name, {{draw.index(), special, names_epoch ? INT32_MAX : -1}, {missing}}});
    AdminCall call = draw.call_of(request, version);
    call.parts = {
        {{draw.topic().name, draw.index(),
          names_epoch ? KafkaError::unknown_leader_epoch : KafkaError::unsupported_version},
         draw.partition,
         {KafkaError::not_leader_or_follower, KafkaError::leader_not_available}},
        {{draw.topic().name, missing, KafkaError::unknown_topic_or_partition}}};
    return call;
}

/// The broker has no fetch sessions, and treats the request as a full one (KIP-227).
AdminCall draw_fetch_session(const CallDraw& draw) {
    protocol::FetchRequest request{.isolation_level = protocol::IsolationLevel::read_committed,
                                   .session_epoch = 0};
    request.topics.push_back({draw.topic().name, {{.index = -1}}});
    request.forgotten_topics.push_back({draw.topic().name, {draw.index()}});
    AdminCall call = draw.call_of(request, draw.version_of(ApiKey::fetch));
    call.parts = {{{draw.topic().name, -1, KafkaError::unknown_topic_or_partition}}};
    return call;
}

/// Asks for the coordinator of a transaction, or of a kind that Kafka has added since.
AdminCall draw_other_coordinator(const CallDraw& draw) {
    constexpr std::int8_t coordinator_of_shares = 2;
    bool const of_transaction = draw.random.below(4) != 0;
    AdminCall call = draw.call_of(
        protocol::FindCoordinatorRequest{
            "t", of_transaction ? protocol::coordinator_of_transactions : coordinator_of_shares},
        draw.version_of(ApiKey::find_coordinator, 1));
    call.parts = {{{.error = of_transaction ? KafkaError::transactional_id_authorization_failed
                                            : KafkaError::invalid_request}}};
    return call;
}

/// These only read or are refused, whatever their bytes say.
constexpr std::array harmless = {
    draw_api_versions,  draw_metadata,          draw_describe_configs,   draw_create_topics,
    draw_delete_topics, draw_create_partitions, draw_list_reassignments, draw_transactional_id};
constexpr std::array others = {draw_invalid_batch, draw_fetch_session, draw_special_timestamp,
                               draw_wrong_reassignment};

/// A request of any API outside consumer groups.
AdminCall draw_any_api(const CallDraw& draw) {
    std::size_t const at = draw.random.below(harmless.size() + others.size());
    return (at < harmless.size() ? harmless[at] : others[at - harmless.size()])(draw);
}

/// Turns a call whose frame was changed into one that expects another reaction.
AdminCall broken(AdminCall call, std::string_view how,
                 AdminCall::Reaction reaction = AdminCall::Reaction::close) {
    return {.text = fmt::format("{}, {}", call.text, how),
            .frame = std::move(call.frame),
            .api = call.api,
            .version = call.version,
            .reaction = reaction};
}

AdminCall draw_unsupported_feature(const CallDraw& draw) {
    std::int16_t const version = draw_version_of_batches(draw);
    switch (draw.random.below(8)) {
        case 0:
            return draw_transactional_id(draw);
        case 1:
            return draw_special_timestamp(draw);
        case 2:
            return draw_fetch_session(draw);
        case 3:
            return produce_call(draw, {.transactional_id = "t"}, version,
                                {{valid_batch(8), KafkaError::invalid_request}});
        case 4:
            return produce_call(draw, {.acks = static_cast<std::int16_t>(draw.coin() ? 2 : -2)},
                                version, {{valid_batch(8), KafkaError::invalid_required_acks}});
        case 5:  // no batch at all, as from sarama
            return produce_call(draw, {}, draw.version_of(ApiKey::produce), {});
        case 6:
            return draw_other_coordinator(draw);
        default:  // message formats before version 2
            return produce_call(
                draw, {},
                static_cast<std::int16_t>(draw.random.below(protocol::produce_version_of_batches)),
                {{valid_batch(8), KafkaError::unsupported_version}});
    }
}

AdminCall draw_too_long(const CallDraw& draw) {
    // An eighth of the room is for names, and for the headers of batches that are left out.
    std::size_t const room_bytes = 8 * draw.topic().name.size() + 4096 + draw.random.below(4096);
    std::size_t const long_bytes = room_bytes + draw.random.below(room_bytes);
    AdminCall call;
    switch (draw.random.below(6)) {
        case 0: {
            protocol::MetadataRequest request{protocol::List<std::string_view>{}};
            while (request.topics->size() * sizeof(std::int16_t) <= room_bytes) {
                request.topics->add();
            }
            call = broken(draw.call_of(request, draw.version_of(ApiKey::metadata)), "too long");
            break;
        }
        case 1:
            call = broken(draw_invalid_batch(draw), "whose length is negative or above 100 MiB");
            store_be(
                call.frame.data(),
                draw.coin() ? -1 : static_cast<std::int32_t>(protocol::long_request_max_bytes + 1));
            break;
        default: {
            // The client may send a batch again that fits once the batches before it are gone.
            bool const is_first = draw.coin();
            std::vector<Batch> batches;
            if (!is_first) {
                batches.push_back({valid_batch(8), KafkaError::invalid_record});
                batches.back().bytes.push_back(std::byte{0});
            }
            batches.push_back({valid_batch(long_bytes), is_first ? KafkaError::message_too_large
                                                                 : KafkaError::request_timed_out});
            if (draw.coin()) {
                batches.push_back(draw_flawed_batch(draw));
            }
            call = produce_call(draw, {.acks = 1}, draw.version_of(ApiKey::produce), batches);
            call.text += ", too long";
            break;
        }
    }
    call.room_bytes = room_bytes;
    return call;
}

AdminCall draw_other_version(const CallDraw& draw) {
    AdminCall call = draw_any_api(draw);
    const protocol::OfferedApi& api = *protocol::find_api(static_cast<std::int16_t>(call.api));
    auto const version = static_cast<std::int16_t>(
        draw_one(draw, std::array{api.version_min - 1, api.version_max + 1, INT16_MAX}));
    store_be(&call.frame[version_at], version);
    call = broken(std::move(call), fmt::format("marked as version {}", version));
    if (call.api == ApiKey::api_versions) {  // in version 0, with the versions to use (KIP-511)
        call.reaction = AdminCall::Reaction::answer;
        call.version = 0;
        call.parts = {{{.error = KafkaError::unsupported_version}},
                      {{.content = range_text(static_cast<std::int16_t>(api.key), api.version_min,
                                              api.version_max)}}};
    }
    return call;
}

AdminCall draw_unknown_api(const CallDraw& draw) {
    AdminCall call = draw_any_api(draw);
    constexpr std::int64_t beyond_kafkas_keys = 100;
    std::int16_t key = 0;
    while (protocol::find_api(key) != nullptr) {
        key = static_cast<std::int16_t>(draw.random.between(-2, beyond_kafkas_keys));
    }
    store_be(&call.frame[key_at], key);
    return broken(std::move(call), fmt::format("marked with API key {}", key));
}

AdminCall draw_malformed(const CallDraw& draw) {
    AdminCall call;
    switch (draw.random.below(6)) {
        case 0:
            call = broken(draw_any_api(draw), "with a byte too many");
            call.frame.push_back(std::byte{0});
            break;
        case 1:
            call = broken(draw_any_api(draw), "with a client id of negative length");
            store_be<std::int16_t>(&call.frame[client_id_at], -2);
            break;
        case 2:
        case 3: {  // such bytes make lengths negative or huge, and varints endless
            call = broken(draw_one(draw, harmless)(draw), "overwritten in part",
                          AdminCall::Reaction::either);
            std::size_t const at = body_at + draw.random.below(call.frame.size() - body_at + 1);
            std::size_t const count = std::min(1 + draw.random.below(6), call.frame.size() - at);
            std::fill_n(call.frame.data() + at, count,
                        draw_one(draw, std::array{std::byte{0}, std::byte{0x7f}, std::byte{0xff}}));
            break;
        }
        default:
            call = broken(draw_any_api(draw), "cut short");
            call.frame.resize(key_at + draw.random.below(call.frame.size() - key_at));
            break;
    }
    protocol::end_frame(call.frame, 0);
    return call;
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
