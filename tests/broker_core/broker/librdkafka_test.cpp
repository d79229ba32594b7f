// A real client against a node: librdkafka produces and consumes over a loopback socket.
//
// The node answers on a scripted disk that completes at once. With BROKERSIM_CAPTURE=FILE the
// request frames are written there as hex, one a line: that is how
// tests/vectors/librdkafka-2.0.2.hex was made.
#include "broker_core/posix/socket_network.h"
#include "broker_core/protocol/api_table.h"
#include "tests/broker_core/broker/cluster_bench.h"
#include "tests/support/free_port.h"
#include "tests/support/rdkafka_client.h"

#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace broker {
namespace {

using test::ClusterBench;
using test::RdkafkaClient;

/// One broker on a loopback port, driven by pump().
class SocketBroker {
public:
    SocketBroker()
        : addresses_{Address{"127.0.0.1", test::free_port()}},
          bench_{1, test::immediate_groups(), addresses_} {
        bench_.elect(1);
        auto opened = posix::SocketNetwork::open(BrokerId{1}, addresses_);
        REQUIRE(opened.has_value());
        network_ = std::move(*opened);
        REQUIRE(network_->admit(posix::Admits::everyone).has_value());
        if (const char* const path = std::getenv("BROKERSIM_CAPTURE")) {
            capture_.open(path);
        }
    }

    [[nodiscard]] std::string address() const {
        return fmt::format("127.0.0.1:{}", addresses_.front().port);
    }
    [[nodiscard]] ClusterBench& bench() { return bench_; }
    [[nodiscard]] const std::map<std::int16_t, int>& requests() const { return requests_; }

    /// Receives requests, lets the node answer, and waits some milliseconds.
    void pump() {
        network_->wait(Duration{});
        while (std::optional<Event> const event = network_->next()) {
            if (const auto* const request = std::get_if<RequestReceived>(&*event)) {
                note(request->frame);
            }
            bench_.step(1, *event);
            bench_.settle();
        }
        bench_.advance(5_ms);
        while (bench_.answers() > 0) {
            test::Sent sent = bench_.take();
            REQUIRE_FALSE(sent.frame.empty());  // the node closes no connection of a sound client
            network_->respond(sent.connection, std::move(sent.frame));
        }
    }

private:
    void note(ByteSpan frame) {
        for (std::byte const byte : frame) {
            capture_ << fmt::format("{:02x}", static_cast<unsigned>(byte));
        }
        capture_ << "\n";
        auto const request = protocol::decode_request_frame(frame);
        REQUIRE(request.has_value());
        ++requests_[request->header.api_key];
    }

    std::vector<Address> addresses_;
    ClusterBench bench_;
    std::unique_ptr<posix::SocketNetwork> network_;
    std::map<std::int16_t, int> requests_;
    std::ofstream capture_;
};

constexpr int patience_rounds = 2000;  // of a few milliseconds each

}  // namespace

TEST_CASE("librdkafka: it can consume every message that it produced", "[librdkafka]") {
    bool const idempotent = GENERATE(false, true);
    SocketBroker broker;
    RdkafkaClient producer{
        RD_KAFKA_PRODUCER,
        broker.address(),
        {{"enable.idempotence", idempotent ? "true" : "false"}, {"linger.ms", "20"}}};

    std::vector<std::string> const sent{"one", "two", "three"};
    for (std::size_t i = 0; i < sent.size(); ++i) {
        producer.produce("orders", 0, sent[i], i);
    }
    for (int i = 0; i < patience_rounds && producer.deliveries().size() < sent.size(); ++i) {
        broker.pump();
        producer.poll(2);
    }
    REQUIRE(producer.deliveries().size() == sent.size());
    for (std::size_t i = 0; i < sent.size(); ++i) {
        CHECK(producer.deliveries()[i].offset == static_cast<std::int64_t>(i));
    }
    CHECK(broker.bench().replica().high_watermark() == Offset{3});

    RdkafkaClient consumer{RD_KAFKA_CONSUMER, broker.address(), {}};
    consumer.read_from_beginning("orders", 0);
    std::vector<std::string> values;
    for (int i = 0; i < patience_rounds && values.size() < sent.size(); ++i) {
        broker.pump();
        if (std::optional<RdkafkaClient::Read> const read = consumer.read(2)) {
            CHECK(read->offset == static_cast<std::int64_t>(values.size()));
            values.push_back(read->value);
            CHECK(read->key == "key");
        }
    }

    CHECK(values == sent);
    for (protocol::ApiKey const key :
         {protocol::ApiKey::api_versions, protocol::ApiKey::metadata, protocol::ApiKey::produce,
          protocol::ApiKey::list_offsets, protocol::ApiKey::fetch}) {
        CHECK(broker.requests().count(static_cast<std::int16_t>(key)) == 1);
    }
    auto const pid_key = static_cast<std::int16_t>(protocol::ApiKey::init_producer_id);
    CHECK((broker.requests().count(pid_key) == 1) == idempotent);
}

TEST_CASE("librdkafka: a message over the limit gets its error, and the connection stays",
          "[librdkafka]") {
    // One that fits into a request, and one for which the broker has no room.
    std::size_t const size_bytes = GENERATE(std::size_t{2} << 20U, std::size_t{20} << 20U);
    SocketBroker broker;
    RdkafkaClient producer{RD_KAFKA_PRODUCER,
                           broker.address(),
                           {{"message.max.bytes", "30000000"}, {"batch.num.messages", "1"}}};

    producer.produce("orders", 0, std::string(size_bytes, 'x'), 0);
    producer.produce("orders", 0, "small", 1);
    for (int i = 0; i < patience_rounds && producer.deliveries().size() < 2; ++i) {
        broker.pump();
        producer.poll(2);
    }

    REQUIRE(producer.deliveries().size() == 2);
    CHECK(producer.deliveries()[0].error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE);
    CHECK(producer.deliveries()[1].error == RD_KAFKA_RESP_ERR_NO_ERROR);
    CHECK(broker.requests().at(static_cast<std::int16_t>(protocol::ApiKey::api_versions)) == 1);
}

}  // namespace broker
