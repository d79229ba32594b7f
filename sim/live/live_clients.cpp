// Passes messages to librdkafka, and its answers to the observations.
#include "sim/live/live_clients.h"

#include "sim/clients/client_clock.h"
#include "sim/clients/client_roster.h"
#include "sim/clients/payload.h"
#include "sim/live/brokers.h"
#include "sim/live/live_members.h"
#include "sim/live/proxies.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <chrono>

namespace brokersim {

namespace {

// The most messages that a producer hands to librdkafka at a time; its queue holds twice as many.
constexpr int queue_max = 50'000;

/// Packs a message's partition and sequence into the opaque pointer that librdkafka returns in its
/// delivery report.
void* to_opaque(std::uint32_t partition, std::uint32_t sequence) {
    static_assert(sizeof(void*) == sizeof(std::uint64_t));
    return reinterpret_cast<void*>(std::uint64_t{partition} << 32U | sequence);
}

/// The librdkafka setting for the time after which it abandons a request and closes the connection.
/// It checks once a second, and accepts at most five minutes.
KafkaSettings::value_type socket_timeout(Duration timeout) {
    Duration const possible =
        std::clamp(timeout, Duration{1'000'000'000}, Duration{300'000'000'000});
    return {"socket.timeout.ms", milliseconds(possible.nanoseconds())};
}

KafkaSettings settings_of(const ProducerConfig& config) {
    constexpr std::array acks = {"0", "1", "all"};
    constexpr std::array codecs = {"none", "gzip", "snappy", "lz4", "zstd"};
    constexpr std::uint32_t idempotent_max = 5;  // the most in-flight requests for idempotence
    std::uint32_t const in_flight =
        config.idempotent ? std::min(config.max_in_flight, idempotent_max) : config.max_in_flight;
    // librdkafka wants the delivery timeout to exceed the linger.
    std::int64_t const delivery =
        std::max(config.delivery_timeout.nanoseconds(), config.linger.nanoseconds() + 1'000'000);
    // The longest request timeout that librdkafka accepts; --stretch may ask for more.
    constexpr Duration broker_timeout_max{900'000'000'000};
    constexpr std::int64_t delivery_max = std::int64_t{INT32_MAX} * 1'000'000;
    return {{"acks", acks[static_cast<std::size_t>(config.acks)]},
            {"enable.idempotence", config.idempotent ? "true" : "false"},
            {"compression.codec", codecs[static_cast<std::size_t>(config.compression)]},
            {"batch.num.messages", std::to_string(std::max(config.batch_records, 1U))},
            {"linger.ms", std::to_string(config.linger.nanoseconds() / 1'000'000)},
            {"max.in.flight", std::to_string(std::max(in_flight, 1U))},
            socket_timeout(config.request_timeout),
            {"request.timeout.ms",
             milliseconds(std::min(config.broker_timeout(), broker_timeout_max).nanoseconds())},
            {"message.timeout.ms", milliseconds(std::min(delivery, delivery_max))},
            {"retry.backoff.ms", milliseconds(config.retry_backoff.nanoseconds())},
            {"message.send.max.retries", std::to_string(config.retry_attempts)},
            {"statistics.interval.ms", "250"}};
}

/// The consumers' request timeout: ten times that of the producers, since a fetch response may be
/// far larger than a produce request.
Duration fetch_timeout(const RunConfig& config) {
    Duration longest{1'000'000'000};
    for (const ProducerConfig& producer : config.producers) {
        longest = std::max(longest, producer.request_timeout);
    }
    return longest * 10;
}

ProducerConfig settling() {
    ProducerConfig config;
    config.request_timeout = Duration{15'000'000'000};
    config.ack_timeout = Duration{5'000'000'000};
    config.retry_backoff = Duration{50'000'000};
    config.delivery_timeout = Duration{3'600'000'000'000};
    return config;
}

bool has_vanished(rd_kafka_resp_err_t error) {
    return error == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC ||
           error == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION ||
           error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

DeliveryReport report_of(const rd_kafka_message_t& message) {
    using Result = DeliveryReport::Result;
    std::int64_t const latency_us = rd_kafka_message_latency(&message);
    Duration const latency{latency_us < 0 ? INT64_MAX : latency_us * 1000};
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        return {Result::acknowledged, latency};
    }
    if (rd_kafka_message_status(&message) != RD_KAFKA_MSG_STATUS_NOT_PERSISTED) {
        return {Result::unknown, latency, has_vanished(message.err)};
    }
    // Only a broker's error code can prove a refusal. Negative codes are librdkafka's own, and hide
    // the broker's last answer.
    bool const is_definite = message.err > 0 &&
                             message.err != RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION &&
                             message.err != RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR;
    return {is_definite ? Result::refused : Result::given_up, latency, has_vanished(message.err)};
}

Time wall_clock() {
    auto const now = std::chrono::system_clock::now().time_since_epoch();
    return Time{std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()};
}

}  // namespace

KafkaSettings transactional_settings(ProducerConfig config, Duration timeout,
                                     const std::string& id) {
    config.acks = ProducerAcks::all;
    config.idempotent = true;
    config.retry_attempts = std::max(config.retry_attempts, 1U);
    // librdkafka refuses longer times.
    config.request_timeout = std::min(config.request_timeout, timeout);
    config.delivery_timeout = std::min(config.delivery_timeout, timeout);
    config.linger = std::min(config.linger, timeout / 2);
    KafkaSettings settings = settings_of(config);
    settings.insert(settings.end(),
                    {{"statistics.interval.ms", "0"},
                     {"transactional.id", id},
                     {"transaction.timeout.ms", milliseconds(timeout.nanoseconds())}});
    return settings;
}

// -------------------------------------------------------------------------------------------------
// Producers

LiveProducer::LiveProducer(const Setting& setting, std::uint32_t number,
                           const ProducerConfig& config, const Distribution& payload,
                           const LiveStage& stage, std::uint32_t client, Observations& observations)
    : setting_{setting},
      number_{number},
      config_{config},
      brokers_{stage.direct},
      payload_{payload},
      observations_{observations},
      payload_random_{setting.config.seed, "producer.payload", number + 1},
      age_random_{setting.config.seed, "producer.record_age", number + 1},
      open_(setting.topics.partitions().size()),
      stored_(open_.size()) {
    config_.idempotent = config_.idempotent && config_.acks == ProducerAcks::all;
    observations_.add_producer(config_);
    client_ = connect_kafka(RD_KAFKA_PRODUCER, stage.access, name_of_client(client),
                            settings_of(config_), this);
    topics_ = topics_of(client_.get(), setting.topics);
}

void LiveProducer::send(std::uint32_t partition) {
    ++open_[partition];
    waiting_.push_back(partition);
    work();
}

void LiveProducer::hand_over(std::uint32_t partition) {
    broker::Bytes value;
    append_payload(value, MessageIdentity{setting_.config.run_id, number_ + 1, next_sequence_},
                   static_cast<std::size_t>(payload_.draw(payload_random_)),
                   config_.payload_content);
    Duration const age{config_.record_age.draw(age_random_)};
    const broker::PartitionInfo& info = setting_.topics.partition(broker::PartitionId{partition});
    // Record the send first: librdkafka's threads may transmit the message at once.
    Observations::Message const name{number_, partition, next_sequence_};
    observations_.sent(setting_.now_ns(), name);
    std::array<rd_kafka_vu_t, 6> message{};
    message[0].vtype = RD_KAFKA_VTYPE_RKT;
    message[0].u.rkt = topics_[info.topic].get();
    message[1].vtype = RD_KAFKA_VTYPE_PARTITION;
    message[1].u.i32 = info.index;
    message[2].vtype = RD_KAFKA_VTYPE_VALUE;
    message[2].u.mem.ptr = value.data();
    message[2].u.mem.size = value.size();
    message[3].vtype = RD_KAFKA_VTYPE_MSGFLAGS;
    message[3].u.i = RD_KAFKA_MSG_F_COPY;
    message[4].vtype = RD_KAFKA_VTYPE_TIMESTAMP;
    message[4].u.i64 = shown_ms(config_.timestamps, wall_clock() - age);
    message[5].vtype = RD_KAFKA_VTYPE_OPAQUE;
    message[5].u.ptr = to_opaque(partition, next_sequence_);
    rd_kafka_error_t* const refused =
        rd_kafka_produceva(client_.get(), message.data(), message.size());
    if (refused != nullptr) {
        rd_kafka_resp_err_t const error = rd_kafka_error_code(refused);
        on_failure(error);
        rd_kafka_error_destroy(refused);
        observations_.done(setting_.now_ns(), name,
                           {DeliveryReport::Result::refused, Duration{}, has_vanished(error)});
        --open_[partition];
    }
    ++next_sequence_;
}

void LiveProducer::on_failure(rd_kafka_resp_err_t error) {
    ++counts_.failed;
    last_error_ = error;
    counts_.too_large += error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE ? 1U : 0U;
}

std::string LiveProducer::fatal_error() const {
    std::array<char, 512> why{};
    rd_kafka_resp_err_t const error = rd_kafka_fatal_error(client_.get(), why.data(), why.size());
    return error == RD_KAFKA_RESP_ERR_NO_ERROR
               ? ""
               : fmt::format(
                     "producer p{} stopped with the fatal error {}, and {} of its messages failed: "
                     "{}",
                     number_ + 1, rd_kafka_err2name(error), counts_.failed, why.data());
}

bool LiveProducer::has_unanswered() const {
    return std::ranges::any_of(open_, [](std::uint64_t messages) { return messages > 0; });
}

void LiveProducer::work() {
    rd_kafka_poll(client_.get(), 0);
    fail_if_forbidden(last_error_, "write");
    while (!waiting_.empty() && rd_kafka_outq_len(client_.get()) < queue_max) {
        hand_over(waiting_.front());
        waiting_.pop_front();
    }
}

void LiveProducer::give_up() {
    for (std::uint32_t const partition : std::exchange(waiting_, {})) {
        --open_[partition];
    }
    if (has_unanswered()) {
        rd_kafka_purge(client_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    }
}

void LiveProducer::delivered(const rd_kafka_message_t& message) {
    expired_ += message.err == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT ? 1U : 0U;
    auto const mark = reinterpret_cast<std::uint64_t>(message._private);
    Observations::Message const name{number_, static_cast<std::uint32_t>(mark >> 32U),
                                     static_cast<std::uint32_t>(mark)};
    --open_[name.partition];
    DeliveryReport const report = report_of(message);
    if (report.result != DeliveryReport::Result::acknowledged) {
        on_failure(message.err);
        observations_.done(setting_.now_ns(), name, report);
        return;
    }
    ++stored_[name.partition];
    acknowledged_ += config_.acks != ProducerAcks::none ? 1U : 0U;
    observations_.done(setting_.now_ns(), name, report, message.offset,
                       host_of(brokers_, rd_kafka_message_broker_id(&message)));
}

// -------------------------------------------------------------------------------------------------
// Consumers

LiveConsumer::LiveConsumer(const Setting& setting, const KafkaAccess& access, std::uint32_t client,
                           Observations& observations)
    : setting_{setting},
      client_number_{client},
      observations_{observations},
      positions_(setting.topics.partitions().size()) {
    client_ = connect_kafka(
        RD_KAFKA_CONSUMER, access, name_of_client(client),
        {{"check.crcs", "true"},
         {"auto.offset.reset", "error"},  // else librdkafka skips records silently
         {"isolation.level",
          setting.config.reads_uncommitted ? "read_uncommitted" : "read_committed"},
         socket_timeout(fetch_timeout(setting.config)),
         {"fetch.min.bytes", std::to_string(setting.config.fetch_min_bytes)},
         {"fetch.wait.max.ms", "100"},
         {"fetch.error.backoff.ms", "50"},
         {"fetch.message.max.bytes", std::to_string(std::max(setting.config.fetch_bytes, 1))}});
    topics_ = topics_of(client_.get(), setting.topics);
    queue_.reset(rd_kafka_queue_new(client_.get()));
    for (const broker::PartitionInfo& info : setting.topics.partitions()) {
        rd_kafka_consume_start_queue(topics_[info.topic].get(), info.index,
                                     RD_KAFKA_OFFSET_BEGINNING, queue_.get());
    }
}

LiveConsumer::~LiveConsumer() {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        rd_kafka_consume_stop(topics_[info.topic].get(), info.index);
    }
}

void LiveConsumer::work() {
    constexpr int at_once_max = 1'000;
    for (int i = 0; i < at_once_max; ++i) {
        KafkaMessage const message{rd_kafka_consume_queue(queue_.get(), 0)};
        if (message == nullptr) {
            return;
        }
        if (message->rkt != nullptr) {
            take(*message);
        }
    }
}

/// Handles a record, a bad checksum or an offset out of range. librdkafka recovers from other
/// errors by itself.
void LiveConsumer::take(const rd_kafka_message_t& message) {
    fail_if_forbidden(message.err, "read");
    auto const partition =
        setting_.topics.find(rd_kafka_topic_name(message.rkt), message.partition);
    if (!partition) {
        return;
    }
    bool const corrupt = message.err == RD_KAFKA_RESP_ERR__BAD_MSG;
    Position& position = positions_[partition->value()];
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR || corrupt) {
        // Record an offset reset as a seek, unless it moved the consumer back in a scenario without
        // retention: the judge must see such a jump. live_run.cpp reports a log start that has
        // moved without cause.
        if (position.is_reset &&
            (deletes_records(setting_.config) || message.offset > position.offset)) {
            observations_.sought(setting_.now_ns(), client_number_, partition->value());
        }
        position = {message.offset, false};
        broker::ByteSpan const value{static_cast<const std::byte*>(message.payload), message.len};
        observations_.read(setting_.now_ns(), client_number_, partition->value(), message.offset,
                           corrupt ? nullptr : &value, setting_.config.reads_uncommitted);
    } else if (message.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
        position.is_reset = true;
        rd_kafka_consume_stop(message.rkt, message.partition);
        rd_kafka_consume_start_queue(message.rkt, message.partition, RD_KAFKA_OFFSET_BEGINNING,
                                     queue_.get());
    }
}

// -------------------------------------------------------------------------------------------------
// All clients together

LiveClients::LiveClients(const Setting& setting, const LiveStage& stage, Observations& observations,
                         LiveMembers& members)
    : setting_{setting}, members_{members}, proxies_{stage.proxies.get()} {
    const RunConfig& config = setting.config;
    std::uint32_t client = 0;
    for (const ProducerConfig& producer : config.producers) {
        producers_.push_back(std::make_unique<LiveProducer>(
            setting, client, producer, config.payload, stage, client, observations));
        ++client;
    }
    for (std::uint32_t i = 0; i < config.consumers; ++i) {
        consumers_.push_back(
            std::make_unique<LiveConsumer>(setting, stage.access, client++, observations));
    }
    client += static_cast<std::uint32_t>(config.members.size());
    constexpr std::int64_t settling_bytes = 64;
    producers_.push_back(std::make_unique<LiveProducer>(setting, producers_count(), settling(),
                                                        Distribution::fixed(settling_bytes), stage,
                                                        client, observations));
}

void LiveClients::send_next(std::uint32_t producer, std::uint32_t partition) {
    if (setting_.config.producers[producer].transaction_records > 0) {
        members_.send(producer, partition);
    } else {
        producers_[producer]->send(partition);
    }
}

void LiveClients::work() {
    for (const std::unique_ptr<LiveProducer>& producer : producers_) {
        producer->work();
        if (std::uint64_t const expired = producer->take_expired(); expired > 0) {
            setting_.faults.tell("producer_expired", 0, expired);
        }
        std::uint64_t const acknowledged = producer->take_acknowledged();
        // On an existing cluster, announce acks to the fault triggers here. Local brokers announce
        // them through their own probes.
        if (proxies_ == nullptr && acknowledged > 0) {
            setting_.faults.tell("ack_sent", 0, acknowledged);
            if (producer->acks() == ProducerAcks::all) {
                setting_.faults.tell("ack_all_sent", 0, acknowledged);
            }
        }
    }
    for (const std::unique_ptr<LiveConsumer>& consumer : consumers_) {
        consumer->work();
    }
}

SendCounts LiveClients::counts() const {
    SendCounts sum;
    for (std::uint32_t i = 0; i < producers_count(); ++i) {
        sum.failed += producers_[i]->counts().failed;
        sum.too_large += producers_[i]->counts().too_large;
    }
    return sum;
}

std::string LiveClients::fatal_error() const {
    for (const std::unique_ptr<LiveProducer>& producer : producers_) {
        if (std::string error = producer->fatal_error(); !error.empty()) {
            return error;
        }
    }
    return "";
}

bool LiveClients::has_unanswered() const {
    return std::ranges::any_of(producers_, [](const auto& one) { return one->has_unanswered(); }) ||
           members_.first_busy_producer() != 0;
}

std::uint32_t LiveClients::first_awaiting(std::uint32_t partition) const {
    for (std::uint32_t i = 0; i < producers_.size(); ++i) {
        if (producers_[i]->awaits(partition)) {
            return i + 1;
        }
    }
    return members_.first_busy_producer();  // a transaction may reach any partition
}

std::uint64_t LiveClients::acknowledged_in(std::uint32_t partition) const {
    std::uint64_t messages = 0;
    for (const std::unique_ptr<LiveProducer>& producer : producers_) {
        messages += producer->acknowledged_in(partition);
    }
    return messages;
}

void LiveClients::give_up() {
    for (const std::unique_ptr<LiveProducer>& producer : producers_) {
        producer->give_up();
    }
    members_.give_up();
}

std::uint32_t LiveClients::count() const {
    return clients_of(setting_.config);
}

std::uint32_t LiveClients::break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                             broker::Random& random) {
    // No draw is needed: the bytes really in flight decide what a connection reset loses.
    (void)random;
    if (proxies_ == nullptr) {
        return 0;
    }
    return point ? proxies_->reset(client) : proxies_->silence(client);
}

}  // namespace brokersim
