// Sends Fetch and ListOffsets requests, and buffers the records.
#include "sim/clients/group/fetcher.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"
#include "sim/clients/error_meaning.h"
#include "sim/clients/request_parts.h"

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

namespace {

constexpr std::int32_t long_poll_ms = 500;
constexpr Duration long_poll{std::int64_t{long_poll_ms} * 1'000'000};

}  // namespace

Fetcher::Fetcher(const ClientConfig& config, const broker::Topics& topics, ClientPort& port,
                 Recorder& recorder, GroupHistory& history, OffsetReset reset,
                 std::int32_t fetch_bytes)
    : Client{config, topics, port},
      recorder_{recorder},
      history_{history},
      reset_{reset},
      fetch_bytes_{fetch_bytes},
      fetched_{recorder},
      is_fetching_(topics.brokers()) {
    for (const broker::PartitionInfo& info : topics.partitions()) {
        cluster_.stop_using(info.id.value());
    }
}

void Fetcher::own(const PartitionSet& partitions) {
    std::erase_if(partitions_, [&](const auto& each) {
        bool const is_revoked = !partitions.contains(each.first);
        if (is_revoked) {
            cluster_.stop_using(each.first);
            resets_.erase(each.first);
        }
        return is_revoked;
    });
    for (std::uint32_t const partition : partitions) {
        partitions_.try_emplace(partition);
        cluster_.use(partition);
    }
}

void Fetcher::seek(std::uint32_t partition, std::int64_t offset) {
    Partition& state = partitions_.at(partition);
    state.must_reset = offset < 0;
    if (offset >= 0) {
        state.next = state.taken = offset;
    }
}

std::optional<std::int64_t> Fetcher::position(std::uint32_t partition) const {
    auto const at = partitions_.find(partition);
    if (at == partitions_.end() || at->second.must_reset) {
        return std::nullopt;
    }
    return at->second.chunks.empty() ? at->second.next : at->second.taken;
}

std::optional<Fetcher::Batch> Fetcher::take(std::size_t most) {
    auto const has_records = [this](const auto& each) {
        return !each.second.chunks.empty() && !port_.was_deleted(each.first);
    };
    auto at = std::find_if(partitions_.upper_bound(last_taken_), partitions_.end(), has_records);
    if (at == partitions_.end()) {
        at = std::ranges::find_if(partitions_, has_records);
    }
    if (at == partitions_.end()) {
        return std::nullopt;
    }
    auto& [partition, state] = *at;
    last_taken_ = partition;
    Batch batch{partition, {}};
    bool const may_be_lost = state.chunks.front().losses != recorder_.losses(partition);
    while (batch.records.size() < most && !state.chunks.empty()) {
        std::deque<reports::Record>& records = state.chunks.front().records;
        batch.records.push_back(records.front());
        records.pop_front();
        if (records.empty()) {
            state.chunks.pop_front();
        }
    }
    history_.poll(partition, state.taken, batch.records);
    if (may_be_lost) {
        recorder_.repeat_loss(now().nanoseconds(), partition);
    }
    state.taken = batch.records.back().offset + 1;
    return batch;
}

Time Fetcher::own_deadline() const {
    Time deadline = Time::never();
    for (const auto& [partition, state] : partitions_) {
        if (state.retry_at > now()) {
            deadline = earlier(deadline, state.retry_at);
        }
    }
    return deadline;
}

void Fetcher::work() {
    std::map<std::uint32_t, std::vector<std::uint32_t>> by_leader;
    for (const auto& [partition, state] : partitions_) {
        if (port_.was_deleted(partition)) {
            cluster_.stop_using(partition);
            continue;
        }
        std::optional<std::uint32_t> const leader = cluster_.leader(partition);
        // A reset waits until the application has taken the records before it.
        bool const is_due = state.request == 0 && state.retry_at <= now() &&
                            (state.must_reset ? state.chunks.empty() : state.next.has_value());
        if (!is_due || !leader || !reach(*leader)) {
            continue;
        }
        if (state.must_reset) {
            send_reset(*leader, partition);
        } else if (!is_fetching_[*leader]) {
            by_leader[*leader].push_back(partition);
        }
    }
    for (auto& [leader, partitions] : by_leader) {
        // Each partition comes first in turn, so that none is starved by the size limit (KIP-74).
        auto const first = static_cast<std::ptrdiff_t>(fetches_++ % partitions.size());
        std::ranges::rotate(partitions, partitions.begin() + first);
        send_fetch(leader, partitions);
    }
}

void Fetcher::send_fetch(std::uint32_t broker, const std::vector<std::uint32_t>& partitions) {
    RequestTag tag = next_tag(RequestKind::fetch, config_.versions.fetch);
    name_parts(tag, partitions.size(), [&](RequestTag& part, std::size_t place) {
        Partition& state = partitions_.at(partitions[place]);
        state.request = part.correlation_id;
        state.losses = recorder_.losses(partitions[place]);
        part.partition = partitions[place];
        part.fetch_offset = state.next.value();
    });
    tag.max_wait = long_poll;
    tag.fetch_bytes = fetch_bytes_;
    protocol::FetchRequest request;
    request.max_wait_ms = long_poll_ms;
    request.min_bytes = tag.min_bytes;
    add_parts(request, tag, topics_, [this](const RequestTag& of, protocol::FetchPartition& part) {
        part.fetch_offset = broker::Offset{of.fetch_offset};
        part.max_bytes = fetch_bytes_;
    });
    Bytes frame = frame_of(tag, request);
    is_fetching_[broker] = true;
    send(broker, tag, config_.request_timeout + long_poll, std::move(frame));
}

void Fetcher::send_reset(std::uint32_t broker, std::uint32_t partition) {
    partitions_.at(partition).request = list_offsets(
        broker, partition,
        reset_ == OffsetReset::latest ? protocol::timestamp_latest : protocol::timestamp_earliest,
        config_.request_timeout + long_poll);
}

Fetcher::Partition* Fetcher::end_request(const RequestTag& tag) {
    auto const at = partitions_.find(tag.partition);
    if (at == partitions_.end() || at->second.request != tag.correlation_id) {
        return nullptr;
    }
    at->second.request = 0;
    return port_.was_deleted(tag.partition) ? nullptr : &at->second;
}

void Fetcher::on_error(std::uint32_t partition, std::optional<KafkaError> error) {
    if (error && means_stale_leader(*error)) {
        cluster_.forget_leader(partition);
    }
    partitions_.at(partition).retry_at = now() + backoff();
}

void Fetcher::unanswered(const Request& request) {
    if (request.tag.kind == RequestKind::fetch) {
        is_fetching_[request.broker] = false;
    }
    for_each_part(request.tag, [this](const RequestTag& tag, std::size_t) {
        if (end_request(tag) != nullptr) {
            on_error(tag.partition, std::nullopt);
        }
    });
}

void Fetcher::answered(const Request& request, ByteSpan body) {
    if (request.tag.kind == RequestKind::list_offsets) {
        on_reset(request.tag, body);
        return;
    }
    is_fetching_[request.broker] = false;
    broker::Result<protocol::FetchResponse> const response =
        protocol::decode<protocol::FetchResponse>(body, request.tag.version);
    for_each_part(request.tag, [&](const RequestTag& tag, std::size_t) {
        on_records(tag, part_about(response, topics_, tag.partition));
    });
}

void Fetcher::on_records(const RequestTag& tag, const protocol::FetchPartitionResponse* part) {
    Partition* const state = end_request(tag);
    if (state == nullptr) {
        return;
    }
    if (part == nullptr || part->error != KafkaError::none) {
        if (part != nullptr) {
            port_.refused("fetch_error",
                          cluster_.leader(tag.partition).value_or(cluster_.contact()), part->error);
        }
        state->must_reset = part != nullptr && part->error == KafkaError::offset_out_of_range;
        on_error(tag.partition, part == nullptr ? std::nullopt : std::optional{part->error});
        return;
    }
    fetched_.read(part->records, tag.fetch_offset, tag.fetch_offset);
    state->next = fetched_.position();
    if (!fetched_.records().empty()) {
        state->chunks.push_back(
            {{fetched_.records().begin(), fetched_.records().end()}, state->losses});
    }
}

void Fetcher::on_reset(const RequestTag& tag, ByteSpan body) {
    Partition* const state = end_request(tag);
    if (state == nullptr) {
        return;
    }
    broker::Result<protocol::ListOffsetsResponse> const response =
        protocol::decode<protocol::ListOffsetsResponse>(body, tag.version);
    const auto* const part = part_about(response, topics_, tag.partition);
    if (part == nullptr || part->error != KafkaError::none) {
        on_error(tag.partition, part == nullptr ? std::nullopt : std::optional{part->error});
        return;
    }
    state->must_reset = false;
    state->next = state->taken = resets_[tag.partition] = part->offset.value();
    history_.reset(tag.partition, state->taken, reset_ == OffsetReset::latest);
}

}  // namespace brokersim
