// Decodes the response again, and reads the truth from the committed log.
#include "sim/oracle/post_mortem/wrong_answer.h"

#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "sim/clients/request_parts.h"
#include "sim/oracle/batch_bytes.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;

/// The exchange about one partition, in words.
struct Exchange {
    std::string partition;
    std::string request;
    std::string answer;
    std::string truth;
};

constexpr const char* missing_part = "nothing about this partition";

std::string error_words(protocol::KafkaError error) {
    return fmt::format("the error {}", protocol::name_of(error));
}

/// end: behind the last offset.
std::string offsets_words(std::int64_t first, std::int64_t end) {
    return end <= first       ? "no record"
           : end == first + 1 ? fmt::format("offset {}", first)
                              : fmt::format("offsets {} to {}", first, end - 1);
}

std::string brokers_words(const std::vector<broker::BrokerId>& brokers) {
    std::vector<std::string> names;
    for (broker::BrokerId const id : brokers) {
        names.push_back(fmt::format("n{}", id.value()));
    }
    return names.empty() ? "none" : fmt::to_string(fmt::join(names, " "));
}

std::string committed_words(const InfoLog& committed, const RequestTag& tag) {
    std::string const text = fmt::format("the committed log begins at offset {} and ends before {}",
                                         committed.last().log_start, committed.last().end_offset);
    std::int64_t const promised = std::max(tag.watermark_floor, tag.acked_floor);
    return promised <= 0
               ? text
               : fmt::format("{}; clients already knew that it reached {}", text, promised);
}

std::string batches_words(ByteSpan records) {
    constexpr std::size_t listed_max = 3;
    std::vector<std::string> batches;
    std::size_t const bytes = records.size();
    while (std::optional<broker::ByteSpan> const next = take_batch(records)) {
        broker::partition::RecordBatchView const batch{*next};
        batches.push_back(
            offsets_words(batch.base_offset().value(), batch.last_offset().value() + 1));
    }
    std::size_t const count = batches.size();
    if (count > listed_max + 1) {
        batches.erase(batches.begin() + listed_max, batches.end() - 1);
        batches.insert(batches.end() - 1, "..");
    }
    return count == 0
               ? fmt::format("no batch ({} bytes)", bytes)
               : fmt::format("{} {} of {} bytes ({})", count, count == 1 ? "batch" : "batches",
                             bytes, fmt::join(batches, ", "));
}

Exchange fetch_exchange(const Evidence& evidence, const RequestTag& tag,
                        const protocol::FetchPartitionResponse* part) {
    const InfoLog& committed = evidence.model[PartitionId{tag.partition}].committed;
    Exchange exchange;
    exchange.request = fmt::format(
        "fetch from offset {}: at least {} and at most {} bytes, within {} ms", tag.fetch_offset,
        tag.min_bytes, tag.fetch_bytes, tag.max_wait.nanoseconds() / 1'000'000);
    exchange.request +=
        tag.named_epoch < 0 ? "" : fmt::format(", under leader epoch {}", tag.named_epoch);
    exchange.answer = part == nullptr ? missing_part
                      : part->error != protocol::KafkaError::none
                          ? error_words(part->error)
                          : fmt::format("{}, high watermark {}", batches_words(part->records),
                                        part->high_watermark.value());
    exchange.truth = committed_words(committed, tag);
    LogIndex const index = committed.index_of(tag.fetch_offset);
    if (const EntryInfo* const batch = committed.at(index)) {
        exchange.truth += fmt::format(
            "; the batch to serve first has {} and {}",
            offsets_words(committed[index.previous()].end_offset, batch->end_offset),
            batch->batch_bytes == 0 ? "is a control batch, which counts against no limit"
                                    : fmt::format("{} bytes", batch->batch_bytes));
    }
    return exchange;
}

Exchange lookup_exchange(const Evidence& evidence, const RequestTag& tag,
                         const protocol::ListOffsetsPartitionResponse* part) {
    Exchange exchange;
    bool const by_time = tag.timestamp_ms != protocol::timestamp_latest &&
                         tag.timestamp_ms != protocol::timestamp_earliest;
    exchange.request =
        by_time ? fmt::format("ListOffsets: the first record at or after time {}", tag.timestamp_ms)
        : tag.timestamp_ms == protocol::timestamp_latest ? "ListOffsets: the end of the log"
                                                         : "ListOffsets: the start of the log";
    exchange.answer =
        part == nullptr ? missing_part
        : part->error != protocol::KafkaError::none
            ? error_words(part->error)
            : fmt::format("offset {}{}, leader epoch {}", part->offset.value(),
                          by_time ? fmt::format(" with time {}", part->timestamp_ms) : "",
                          part->leader_epoch);
    exchange.truth = committed_words(evidence.model[PartitionId{tag.partition}].committed, tag);
    return exchange;
}

Exchange metadata_exchange(const Evidence& evidence, const WrongAnswer& wrong,
                           PartitionId partition, const protocol::MetadataPartition& part) {
    auto const id_of = [](std::int32_t number) {
        return broker::BrokerId{static_cast<std::uint32_t>(std::max(number, 0))};
    };
    broker::Node::Placement told;
    told.leader = id_of(part.leader_id);
    std::ranges::transform(part.replica_nodes, std::back_inserter(told.voters), id_of);
    std::ranges::transform(part.isr_nodes, std::back_inserter(told.in_sync), id_of);
    broker::Node::Placement const known = wrong.broker.placement_of(partition, wrong.clock);
    std::vector<std::string> ends;
    for (broker::BrokerId const voter : known.voters) {
        ends.push_back(fmt::format(
            "{} on n{}", evidence.model[partition].log_of(voter.value()).last_index().value(),
            voter.value()));
    }
    return {std::string{evidence.topics.label(partition)}, "metadata", placement_text(told),
            fmt::format("n{} knows {}; the commit index is {}; the logs end at {}", wrong.node,
                        known.leader == broker::BrokerId{}
                            ? "no leader"
                            : fmt::format("that n{} leads", known.leader.value()),
                        evidence.model[partition].committed.last_index().value(),
                        fmt::join(ends, ", "))};
}

std::vector<Exchange> exchanges_of(const Evidence& evidence, const WrongAnswer& wrong,
                                   ByteSpan body) {
    const RequestTag& tag = wrong.request;
    std::vector<Exchange> exchanges;
    auto const add_parts = [&](const auto& response, auto describe) {
        for_each_part(tag, [&](const RequestTag& of, std::size_t) {
            exchanges.push_back(
                describe(evidence, of, part_about(response, evidence.topics, of.partition)));
            exchanges.back().partition = evidence.topics.label(PartitionId{of.partition});
        });
    };
    if (tag.kind == RequestKind::fetch) {
        add_parts(protocol::decode<protocol::FetchResponse>(body, tag.version), &fetch_exchange);
    } else if (tag.kind == RequestKind::list_offsets) {
        add_parts(protocol::decode<protocol::ListOffsetsResponse>(body, tag.version),
                  &lookup_exchange);
    } else if (tag.kind == RequestKind::metadata) {
        auto const response = protocol::decode<protocol::MetadataResponse>(body, tag.version);
        for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
            if (const auto* const part = part_about(response, evidence.topics, info.id.value())) {
                exchanges.push_back(metadata_exchange(evidence, wrong, info.id, *part));
            }
        }
    }
    return exchanges;
}

}  // namespace

std::string placement_text(const broker::Node::Placement& placement) {
    return fmt::format("{}, replicas {}, in sync {}",
                       placement.leader == broker::BrokerId{}
                           ? "no leader"
                           : fmt::format("leader n{}", placement.leader.value()),
                       brokers_words(placement.voters), brokers_words(placement.in_sync));
}

reports::Exhibit exhibit_of(const Evidence& evidence, const WrongAnswer& wrong) {
    auto const frame = protocol::decode_response_frame(wrong.payload);
    if (!frame || frame->correlation_id != wrong.request.correlation_id) {
        return {};
    }
    std::vector<Exchange> exchanges = exchanges_of(evidence, wrong, frame->body);
    if (exchanges.empty()) {
        return {};
    }
    auto const is_named = [&](const Exchange& exchange) {
        return wrong.violation.find(exchange.partition) != std::string_view::npos;
    };
    if (std::ranges::any_of(exchanges, is_named)) {
        std::erase_if(exchanges, std::not_fn(is_named));
    }
    Duration const took = evidence.violations.now() - wrong.request.arrived_at;
    reports::Exhibit exhibit{
        reports::Exhibit::Kind::answer,
        fmt::format("n{} answered after {} ms", wrong.node, took.nanoseconds() / 1'000'000),
        {},
        {}};
    for (Exchange& exchange : exchanges) {
        exhibit.rows.push_back({"request", exchange.partition + ", " + exchange.request});
        exhibit.rows.push_back({"answer", std::move(exchange.answer)});
        exhibit.rows.push_back({"truth", std::move(exchange.truth)});
    }
    return exhibit;
}

}  // namespace brokersim
