// Checks at the moment an answer leaves a broker.
#include "sim/oracle/invariants/send_invariants.h"

#include "broker_core/protocol/frame.h"
#include "sim/clients/request_parts.h"
#include "sim/oracle/invariants/fetch_limits.h"
#include "sim/oracle/invariants/producer_order.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

SendInvariants::SendInvariants(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      acks1_{tuning.broker.acks1},
      linearizable_{tuning.raft.read_index},
      producer_idle_limit_ms_{idle_limit_ms(tuning.broker.producer_expiry)},
      batch_bytes_max_{tuning.broker.message_max_bytes},
      fates_{violations_},
      lookups_{evidence},
      fetch_bytes_max_{tuning.broker.fetch_max_bytes} {
    shown_.resize(topics_.partitions().size());
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        first_members_.push_back(first_configuration(topics_, info.id));
    }
}

std::int64_t term_at(const broker::Node& broker, PartitionId partition) {
    const broker::Replica* const replica = broker.replica(partition);
    return replica != nullptr && replica->serving()
               ? static_cast<std::int64_t>(replica->raft().term().value())
               : -1;
}

std::optional<Promise> SendInvariants::take_promise() {
    if (promises_.empty()) {
        return std::nullopt;
    }
    Promise const promise = promises_.back();
    promises_.pop_back();
    return promise;
}

template <class Response, class Check>
void SendInvariants::each_part(std::uint32_t node, const RequestTag& tag, const Response& response,
                               const broker::Node& broker, Check check) {
    std::size_t parts = 0;
    if (response) {
        for (const auto& topic : response->topics) {
            parts += topic.partitions.size();
        }
    }
    if (parts != tag.further.size() + (tag.missing_at ? 2 : 1)) {
        unreadable(node, tag);
        return;
    }
    bool is_complete = true;
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        if (const auto* const part = part_about(response, topics_, of.partition)) {
            check_existence(node, of, part->error, broker);
            check(of, *part, term_at(broker, PartitionId{of.partition}));
        } else {
            is_complete = false;
        }
    });
    if (tag.missing_at) {
        const auto* const part =
            part_named(response, topics_.topic_of(PartitionId{tag.partition}).name,
                       missing_index(topics_, tag.partition));
        bool const refused = part != nullptr && part->error != KafkaError::none;
        is_complete = is_complete && refused;
    }
    if (!is_complete) {
        violations_.add("B13.part", node, [&] {
            return fmt::format(
                "n{} answered request {} without a right part for each of its partitions", node,
                tag.correlation_id);
        });
    }
}

void SendInvariants::check_existence(std::uint32_t node, const RequestTag& tag, KafkaError error,
                                     const broker::Node& broker) {
    PartitionId const partition{tag.partition};
    const broker::Replica* const replica = broker.replica(partition);
    bool const led = replica != nullptr && replica->leads() && !replica->records().ending() &&
                     tag.arrival_epoch == term_at(broker, partition);
    // A notice of the deletion may reach a leader that has missed the entry which orders it.
    bool const exists = led && !logs_.has_ended(partition);
    if (error == KafkaError::unknown_topic_or_partition && exists) {
        violations_.add("B13.unknown", node, [&] {
            return fmt::format("n{} leads {} and answered request {} as if it did not exist", node,
                               topics_.label(partition), tag.correlation_id);
        });
    }
}

void SendInvariants::on_fetch_answer(std::uint32_t node, const RequestTag& tag, ByteSpan body,
                                     const broker::Node& broker) {
    broker::Result<protocol::FetchResponse> const answer =
        protocol::decode_fetch_response(body, tag.version);
    last_.found_nothing = !tag.missing_at;
    last_.found_error = tag.missing_at.has_value();
    part_bytes_max_ = static_cast<std::uint64_t>(std::max(tag.fetch_bytes, 0));
    if (answer) {
        for (const protocol::FetchTopicResponse& topic : answer->topics) {
            for (const protocol::FetchPartitionResponse& part : topic.partitions) {
                last_.fetched_bytes += part.records.size();
                last_.found_error = last_.found_error || part.error != KafkaError::none;
            }
        }
    }
    if (last_.fetched_bytes > std::min(part_bytes_max_, fetch_bytes_max_)) {
        check_fetch_limits(violations_, node, *answer, {part_bytes_max_, fetch_bytes_max_});
    }
    each_part(
        node, tag, answer, broker, [&](const RequestTag& of, const auto& part, std::int64_t epoch) {
            on_fetch(node, of, part, epoch);
            if (part.error == KafkaError::offset_out_of_range) {
                check_out_of_range(node, of, epoch, broker.replica(PartitionId{of.partition}));
            }
        });
}

std::int64_t SendInvariants::on_response(std::uint32_t node, const RequestTag& tag,
                                         ByteSpan payload, const broker::Node& broker) {
    promises_.clear();
    last_ = {};
    broker::Result<protocol::ResponseFrame> const frame = protocol::decode_response_frame(payload);
    violations_.checked(Rule::b13);
    if (!frame || frame->correlation_id != tag.correlation_id) {
        violations_.add("B13", node, [&] {
            return fmt::format("n{} answered request {} out of order", node, tag.correlation_id);
        });
        return -1;
    }
    switch (tag.kind) {
        case RequestKind::produce:
            each_part(node, tag, protocol::decode_produce_response(frame->body, tag.version),
                      broker, [&](const RequestTag& of, const auto& part, std::int64_t epoch) {
                          on_produce(node, of, part, epoch,
                                     broker.replica(PartitionId{of.partition}));
                      });
            break;
        case RequestKind::fetch:
            on_fetch_answer(node, tag, frame->body, broker);
            break;
        case RequestKind::list_offsets:
            each_part(node, tag, protocol::decode_list_offsets_response(frame->body, tag.version),
                      broker, [&](const RequestTag& of, const auto& part, std::int64_t epoch) {
                          on_list_offsets(node, of, part, epoch, broker);
                      });
            break;
        case RequestKind::admin:  // R31
        case RequestKind::group:  // G6
        case RequestKind::api_versions:
        case RequestKind::metadata:
        case RequestKind::init_producer_id:
            break;
    }
    return term_at(broker, PartitionId{tag.partition});
}

void SendInvariants::unreadable(std::uint32_t node, const RequestTag& tag) {
    violations_.add("B13", node, [&] {
        return fmt::format(
            "n{} answered request {} with a response of another kind, or an unreadable one", node,
            tag.correlation_id);
    });
}

bool SendInvariants::of_former_lineage(PartitionId partition, std::int64_t epoch) const {
    return epoch < static_cast<std::int64_t>(logs_.lineage(partition).value());
}

std::int64_t SendInvariants::earliest_epoch(const RequestTag& tag, std::int64_t epoch) {
    return tag.arrival_epoch < 0 ? epoch : std::min(tag.arrival_epoch, epoch);
}

void SendInvariants::on_request(RequestTag& tag) const {
    if (tag.kind != RequestKind::fetch && tag.kind != RequestKind::list_offsets) {
        return;
    }
    for_each_part(tag, [this](RequestTag& part, std::size_t) {
        const Shown& shown = shown_[part.partition];
        part.watermark_floor = shown.watermark;
        part.floor_epoch = shown.epoch;
        part.acked_floor = shown.acked_end;
        part.acked_epoch = shown.acked_epoch;
        part.start_floor = shown.start;
        part.start_epoch = shown.start_epoch;
    });
}

}  // namespace brokersim
