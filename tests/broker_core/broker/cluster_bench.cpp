// How a ClusterBench moves disks, datagrams and time, and decodes responses.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker::test {

using partition::RecordBatchView;

Bytes batch_of(std::int32_t count, std::int64_t pid, std::int32_t first) {
    std::vector<partition::Record> const records(
        static_cast<std::size_t>(count),
        partition::Record{.value = as_bytes("value"), .timestamp_ms = 1000});
    Bytes bytes;
    partition::BatchProducer producer;
    if (pid >= 0) {
        producer = {ProducerId{pid}, ProducerEpoch{0}, Sequence{first}};
    }
    partition::encode_batch(bytes, producer, records);
    return bytes;
}

namespace {

std::vector<TopicConfig> topics_with(const std::vector<TopicConfig>& more, std::uint32_t replicas) {
    std::vector<TopicConfig> topics{
        TopicConfig{"orders", 1, replicas, 0},
        TopicConfig{.name = "audit", .replication_factor = replicas, .created_later = true}};
    topics.insert(topics.end(), more.begin(), more.end());
    return topics;
}

}  // namespace

ClusterBench::ClusterBench(std::uint32_t brokers, Tuning const& tuning,
                           std::vector<Address> addresses, std::uint32_t replicas, bool movable,
                           const std::vector<TopicConfig>& more)
    : topics_{topics_with(more, replicas == 0 ? brokers : replicas), brokers, {}, movable},
      tuning_{tuning},
      addresses_{std::move(addresses)} {
    for (std::uint32_t number = 1; number <= brokers; ++number) {
        machines_.push_back(std::make_unique<Machine>());
        machine(number).present = {DiskUuid{number}};
        boot(number);
    }
}

Node& ClusterBench::launch(std::uint32_t number) {
    Machine& host = machine(number);
    wal::DiskIdentity const identity{ClusterId{9}, BrokerId{number}, host.present.uuid};
    host.node = std::make_unique<Node>(NodeConfig{identity, &topics_, tuning_, 1, addresses_,
                                                  &partition::decompress, host.present.first_fresh},
                                       host.disk, host.network);
    return *host.node;
}

void ClusterBench::begin_boot(std::uint32_t number) {
    REQUIRE(launch(number).boot().has_value());
}

void ClusterBench::boot(std::uint32_t number) {
    begin_boot(number);
    complete_disk(number);
    REQUIRE(node(number).serving());
    disk(number).take_story();
}

void ClusterBench::kill(std::uint32_t number) {
    machine(number).node.reset();
    machine(number).disk.abandon();
    machine(number).network.datagrams.clear();
}

void ClusterBench::replace_disk(std::uint32_t number, DiskUuid disk, PartitionId first_fresh) {
    machines_[number - 1] = std::make_unique<Machine>();
    machine(number).present = {disk, first_fresh};
    boot(number);
}

void ClusterBench::pass(Duration duration) {
    constexpr Duration step = 20_ms;
    for (Time const end = now_ + duration; now_ < end;) {
        advance(step);
        settle();
    }
}

void ClusterBench::step(std::uint32_t number, Event const& event) {
    node(number).step(Instant{now_, now_}, event);
}

void ClusterBench::complete(std::uint32_t number, Kind kind, DiskOutcome outcome) {
    REQUIRE(disk(number).count(kind) > 0);
    step(number, disk(number).complete(kind, outcome));
}

void ClusterBench::complete_sync(std::uint32_t number, PartitionId partition) {
    complete(number, Kind::sync);
    while (!node(number).replica(partition)->wal().hard_state().idle()) {
        std::size_t const place = disk(number).position_of(wal::hard_state_name(partition));
        step(number, disk(number).complete_at(place));
    }
}

void ClusterBench::complete_disk(std::uint32_t number) {
    while (!disk(number).pending().empty() && !node(number).over()) {
        step(number, disk(number).complete_at(0));
    }
}

bool ClusterBench::deliver_one(std::uint32_t from) {
    auto& datagrams = machine(from).network.datagrams;
    if (datagrams.empty()) {
        return false;
    }
    auto const [to, bytes] = std::move(datagrams.front());
    datagrams.pop_front();
    bool const lost =
        from == cut_ || to.value() == cut_ || !machine(to.value()).node || node(to.value()).over();
    if (!lost) {
        step(to.value(), DatagramReceived{BrokerId{from}, bytes});
    }
    return true;
}

void ClusterBench::deliver_from(std::uint32_t number) {
    while (deliver_one(number)) {
    }
}

void ClusterBench::settle() {
    for (bool moved = true; moved;) {
        moved = false;
        for (std::uint32_t number = 1; number <= machines_.size(); ++number) {
            if (!machine(number).node || node(number).over()) {
                continue;
            }
            moved = moved || !disk(number).pending().empty();
            complete_disk(number);
            moved = deliver_one(number) || moved;
        }
    }
}

void ClusterBench::advance(Duration duration) {
    Time const end = now_ + duration;
    for (;;) {
        std::uint32_t next = 0;
        Time at = Time::never();
        for (std::uint32_t number = 1; number <= machines_.size(); ++number) {
            if (machine(number).node && !node(number).over() && node(number).next_deadline() < at) {
                next = number;
                at = node(number).next_deadline();
            }
        }
        if (next == 0 || at > end) {
            break;
        }
        now_ = std::max(now_, at);
        step(next, DeadlineReached{});
    }
    now_ = end;
}

void ClusterBench::tick(std::uint32_t number) {
    now_ = std::max(now_, node(number).next_deadline());
    step(number, DeadlineReached{});
}

void ClusterBench::elect(std::uint32_t number) {
    for (int round = 0; round < 5 && !replica(number).leads(); ++round) {
        tick(number);
        settle();
    }
    REQUIRE(replica(number).leads());
    machine(number).disk.take_story();
}

void ClusterBench::produce(Bytes const& batch, std::int16_t acks, std::int32_t correlation,
                           std::string_view topic, std::int32_t index, std::int32_t timeout_ms) {
    protocol::ProduceRequest message;
    message.acks = acks;
    message.timeout_ms = timeout_ms;
    protocol::ProduceTopic& target = message.topics.add();
    target.name = topic;
    target.partitions.push_back({index, batch});
    request(1, 1, message, 7, correlation);
}

void ClusterBench::fetch(Offset from, std::int32_t max_wait_ms, std::int32_t correlation,
                         std::int32_t epoch, std::int32_t max_bytes) {
    protocol::FetchRequest message;
    message.max_wait_ms = max_wait_ms;
    message.min_bytes = 1;
    protocol::FetchTopic& target = message.topics.add();
    target.name = "orders";
    target.partitions.push_back(
        {.index = 0, .current_leader_epoch = epoch, .fetch_offset = from, .max_bytes = max_bytes});
    request(1, 1, message, 11, correlation);
}

Sent ClusterBench::take(std::uint32_t number) {
    auto& sent = machine(number).network.sent;
    REQUIRE_FALSE(sent.empty());
    Sent const answer = sent.front();
    sent.pop_front();
    return answer;
}

ClusterBench::Answer ClusterBench::take_produced(std::uint32_t number) {
    Sent const sent = take(number);
    REQUIRE_FALSE(sent.frame.empty());
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    REQUIRE(frame.has_value());
    auto const response = protocol::decode<protocol::ProduceResponse>(frame->body, 7);
    REQUIRE(response.has_value());
    REQUIRE(response->topics.size() == 1);
    protocol::ProducePartitionResponse const& part = response->topics[0].partitions[0];
    return Answer{frame->correlation_id, part.error, part.base_offset.value(),
                  part.log_start_offset.value()};
}

ClusterBench::Fetched ClusterBench::take_fetched(std::uint32_t number) {
    Sent const sent = take(number);
    REQUIRE_FALSE(sent.frame.empty());
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    REQUIRE(frame.has_value());
    auto const response = protocol::decode<protocol::FetchResponse>(frame->body, 11);
    REQUIRE(response.has_value());
    REQUIRE(response->topics.size() == 1);
    protocol::FetchPartitionResponse const& part = response->topics[0].partitions[0];
    Fetched fetched{frame->correlation_id, part.error, part.high_watermark.value(), {}};
    for (ByteSpan records = part.records; !records.empty();) {
        RecordBatchView const batch{records};
        for (std::int64_t i = 0; !batch.is_control() && i < batch.records_count(); ++i) {
            fetched.offsets.push_back(batch.base_offset().value() + i);
        }
        records = records.subspan(partition::batch_length_overhead_bytes +
                                  static_cast<std::size_t>(batch.length_bytes()));
    }
    return fetched;
}

}  // namespace broker::test
