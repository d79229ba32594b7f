// Opens and closes clients of librdkafka.
#include "sim/live/kafka.h"

#include "files/escape.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <simdjson.h>
#include <unistd.h>

namespace brokersim {
namespace {

void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
    (void)client;
    static_cast<KafkaReports*>(opaque)->delivered(*message);
}

/// Extracts the producer's counters. The per-broker `txretries` is of no use, because it omits
/// produce requests.
int on_statistics(rd_kafka_t* client, char* text, std::size_t size, void* opaque) {
    (void)client;
    simdjson::dom::parser parser;
    auto const all = parser.parse(text, size);
    auto const integer_or = [&](std::string_view pointer, std::int64_t otherwise) {
        std::int64_t value = 0;
        return all.at_pointer(pointer).get(value) == simdjson::SUCCESS ? value : otherwise;
    };
    if (std::int64_t const sent = integer_or("/txmsgs", -1); sent >= 0) {
        static_cast<KafkaReports*>(opaque)->counted(
            {.transmissions = static_cast<std::uint64_t>(sent),
             .ids_assigned = integer_or("/eos/epoch_cnt", 0),
             .epoch = integer_or("/eos/producer_epoch", -1)});
    }
    if (std::string_view address;
        all.at_pointer("/brokers/GroupCoordinator/nodename").get(address) == simdjson::SUCCESS) {
        static_cast<KafkaReports*>(opaque)->coordinated(address);
    }
    return 0;  // librdkafka frees the text
}

void on_error(rd_kafka_t* client, int code, const char* reason, void* opaque) {
    (void)client;
    // Ignore "all brokers down", which would hide the error that says why they are down.
    if (code != RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
        static_cast<KafkaReports*>(opaque)->troubled(static_cast<rd_kafka_resp_err_t>(code),
                                                     reason);
    }
}

rd_kafka_resp_err_t on_response(rd_kafka_t*, int, const char*, std::int32_t, std::int16_t api,
                                std::int16_t, std::int32_t, std::size_t, std::int64_t,
                                rd_kafka_resp_err_t error, void* reports) {
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
        static_cast<KafkaReports*>(reports)->answered(KafkaApi{api});
    }
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t on_request(rd_kafka_t*, int socket, const char*, std::int32_t, std::int16_t api,
                               std::int16_t, std::int32_t, std::size_t, void* reports) {
    static_cast<KafkaReports*>(reports)->requested(KafkaApi{api}, socket);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t watch_requests(rd_kafka_t* client, const rd_kafka_conf_t*, void* reports, char*,
                                   std::size_t) {
    rd_kafka_interceptor_add_on_request_sent(client, "reports", on_request, reports);
    return rd_kafka_interceptor_add_on_response_received(client, "reports", on_response, reports);
}

int on_connect(int socket, const sockaddr* address, int size, const char* name, void* opaque) {
    return static_cast<KafkaReports*>(opaque)->connect(socket, address,
                                                       static_cast<socklen_t>(size), name);
}

int on_close(int socket, void* opaque) {
    static_cast<KafkaReports*>(opaque)->closing(socket);
    return ::close(socket);
}

void on_rebalance(rd_kafka_t* client, rd_kafka_resp_err_t what,
                  rd_kafka_topic_partition_list_t* list, void* opaque) {
    (void)client;
    static_cast<KafkaReports*>(opaque)->rebalanced(what, *list);
}

void stay_silent(const rd_kafka_t* client, int level, const char* facility, const char* text) {
    (void)client;
    (void)level;
    (void)facility;
    (void)text;
}

}  // namespace

void KafkaClose::operator()(rd_kafka_t* client) const {
    if (rd_kafka_type(client) == RD_KAFKA_PRODUCER) {
        rd_kafka_purge(client, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    }
    rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

int KafkaReports::connect(int socket, const sockaddr* address, socklen_t size,
                          std::string_view /*name*/) {
    return ::connect(socket, address, size) == 0 || errno == EINPROGRESS ? 0 : errno;
}

rd_kafka_resp_err_t error_of(rd_kafka_resp_err_t error,
                             const rd_kafka_topic_partition_list_t& list) {
    for (const rd_kafka_topic_partition_t& one : listed(list.elems, list.cnt)) {
        error = error != RD_KAFKA_RESP_ERR_NO_ERROR ? error : one.err;
    }
    return error;
}

void fail_if_forbidden(rd_kafka_resp_err_t error, std::string_view action) {
    if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) {
        fail_with(ExitCode::environment, "the user lacks the right to {} the topics of the round",
                  action);
    }
}

KafkaClient connect_kafka(rd_kafka_type_t type, const KafkaAccess& access, const std::string& name,
                          const KafkaSettings& settings, KafkaReports* reports) {
    std::array<char, 512> why{};
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    KafkaSettings all = {{"bootstrap.servers", access.brokers},
                         {"client.id", name},
                         {"allow.auto.create.topics", "false"},
                         // Reconnect quickly to a broker that has restarted.
                         {"reconnect.backoff.ms", "50"},
                         {"reconnect.backoff.max.ms", "500"},
                         {"topic.metadata.refresh.fast.interval.ms", "50"}};
    all.append_range(access.properties);
    all.append_range(settings);
    for (const auto& [key, value] : all) {
        if (rd_kafka_conf_set(conf, key.c_str(), value.c_str(), why.data(), why.size()) !=
            RD_KAFKA_CONF_OK) {
            rd_kafka_conf_destroy(conf);
            fail_with(ExitCode::unsupported, "librdkafka: {}", access.without_secrets(why.data()));
        }
    }
    rd_kafka_conf_set_log_cb(conf, stay_silent);
    if (reports != nullptr) {
        rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
        rd_kafka_conf_set_stats_cb(conf, on_statistics);
        rd_kafka_conf_set_error_cb(conf, on_error);
        rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
        rd_kafka_conf_set_opaque(conf, reports);
        rd_kafka_conf_set_connect_cb(conf, on_connect);
        rd_kafka_conf_set_closesocket_cb(conf, on_close);
        rd_kafka_conf_interceptor_add_on_new(conf, "reports", watch_requests, reports);
    }
    KafkaClient client{rd_kafka_new(type, conf, why.data(), why.size())};
    if (client == nullptr) {
        // Leak `conf`: librdkafka 2.0 has freed its interceptors, and would free them again.
        fail_with(access.properties.empty() ? ExitCode::unsupported : ExitCode::usage,
                  "librdkafka: {}", visible(access.without_secrets(why.data())));
    }
    return client;
}

std::vector<KafkaTopic> topics_of(rd_kafka_t* client, const broker::Topics& topics) {
    std::vector<KafkaTopic> handles;
    for (const broker::TopicConfig& topic : topics.topics()) {
        handles.emplace_back(rd_kafka_topic_new(client, topic.name.c_str(), nullptr));
    }
    return handles;
}

// rd_kafka_query_watermark_offsets() of librdkafka 2.0 ignores its timeout once a broker has closed
// the connection. Looking up the special timestamps for "earliest" and "latest" sends the same
// requests.
LogEnds ask_ends(rd_kafka_t* client, const std::string& topic, std::int32_t partition,
                 int timeout_ms) {
    LogEnds ends;
    auto const offset_at = [&](std::int64_t time) {
        rd_kafka_topic_partition_list_t* const list = rd_kafka_topic_partition_list_new(1);
        rd_kafka_topic_partition_list_add(list, topic.c_str(), partition)->offset = time;
        rd_kafka_resp_err_t const error = rd_kafka_offsets_for_times(client, list, timeout_ms);
        ends.error = error != RD_KAFKA_RESP_ERR_NO_ERROR ? error : list->elems->err;
        std::int64_t const offset = list->elems->offset;
        rd_kafka_topic_partition_list_destroy(list);
        if (ends.error == RD_KAFKA_RESP_ERR_NO_ERROR && offset < 0) {
            ends.error = RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE;
        }
        return offset;
    };
    ends.start = offset_at(RD_KAFKA_OFFSET_BEGINNING);
    if (ends.error == RD_KAFKA_RESP_ERR_NO_ERROR) {
        ends.end = offset_at(RD_KAFKA_OFFSET_END);
    }
    return ends;
}

KafkaMetadata ask_metadata(rd_kafka_t* client, const std::string& topic, int timeout_ms) {
    KafkaTopic const handle{topic.empty() ? nullptr
                                          : rd_kafka_topic_new(client, topic.c_str(), nullptr)};
    const rd_kafka_metadata_t* answer = nullptr;
    rd_kafka_resp_err_t const error =
        rd_kafka_metadata(client, 0, handle.get(), &answer, timeout_ms);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR ? KafkaMetadata{std::in_place, answer}
                                               : std::unexpected{error};
}

std::string milliseconds(std::int64_t nanoseconds) {
    return std::to_string(std::max<std::int64_t>(nanoseconds / 1'000'000, 1));
}

}  // namespace brokersim
