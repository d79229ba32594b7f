// Prober, a client that sends only ListOffsets requests: which offsets it asks for, and when.
#include "sim/clients/prober.h"

#include "broker_core/protocol/list_offsets.h"
#include "sim/clients/error_meaning.h"
#include "sim/clients/user_partitions.h"

#include <limits>

namespace brokersim {

namespace protocol = broker::protocol;

Prober::Prober(const ClientConfig& config, Duration interval, const broker::Topics& topics,
               ClientPort& port, const RecordTimes& times)
    : Client{config, topics, port},
      interval_{interval},
      times_{times},
      waiting_{topics.partitions().size()} {
    for (const broker::PartitionInfo& info : topics.partitions()) {
        partitions_.push_back(Partition{.exists = is_used_from_start(topics.topic_of(info.id))});
        schedule(info.id.value());
    }
}

void Prober::schedule(std::uint32_t index) {
    const Partition& partition = partitions_[index];
    waiting_.set(broker::PartitionId{index},
                 partition.exists && !partition.asked ? partition.next_at : Time::never());
    due_.remove(index);
}

void Prober::on_created(std::uint32_t partition) {
    partitions_[partition].exists = true;
    schedule(partition);
    Client::on_created(partition);
}

void Prober::on_deleted(std::uint32_t partition) {
    partitions_[partition].exists = false;
    schedule(partition);
    Client::on_deleted(partition);
}

std::int64_t Prober::draw_question(std::uint32_t partition) {
    switch (random_.below(10)) {
        case 0:
            return protocol::timestamp_earliest;
        case 1:
            return protocol::timestamp_latest;
        case 2:
            return 0;
        case 3:
            return std::numeric_limits<std::int64_t>::max();
        default:
            break;
    }
    std::int64_t const beside_ms = random_.between(std::int64_t{-1}, std::int64_t{1});
    std::int64_t const time_ms = times_.draw(partition, random_).value_or(0) + beside_ms;
    return protocol::is_special_timestamp(time_ms) ? 0 : time_ms;
}

void Prober::work() {
    if (stopped_) {
        return;
    }
    waiting_.for_each_due(now(), [this](broker::PartitionId id) { due_.add(id.value()); });
    due_.for_each([this](std::uint32_t i) {
        waiting_.set(broker::PartitionId{i}, Time::never());
        std::optional<std::uint32_t> const broker = cluster_.leader(i);
        if (!broker || !reach(*broker)) {
            return;
        }
        partitions_[i].asked = true;
        partitions_[i].next_at = now() + interval_;
        schedule(i);
        list_offsets(*broker, i, draw_question(i), config_.request_timeout);
    });
}

Time Prober::own_deadline() const {
    return stopped_ ? Time::never() : waiting_.earliest();
}

void Prober::end_request(std::uint32_t partition) {
    partitions_[partition].asked = false;
    schedule(partition);
}

void Prober::unanswered(const Request& request) {
    end_request(request.tag.partition);
}

void Prober::answered(const Request& request, ByteSpan body) {
    std::uint32_t const partition = request.tag.partition;
    end_request(partition);
    if (!stopped_ && port_.was_deleted(partition)) {
        on_deleted(partition);
        return;
    }
    broker::Result<protocol::ListOffsetsResponse> const response =
        protocol::decode<protocol::ListOffsetsResponse>(body, request.tag.version);
    bool const is_readable =
        response && response->topics.size() == 1 && response->topics[0].partitions.size() == 1;
    if (is_readable && means_stale_leader(response->topics[0].partitions[0].error)) {
        cluster_.forget_leader(partition);
    }
}

}  // namespace brokersim
