// Fetches records, checks the responses, and writes them into the history.
#include "sim/clients/reader.h"

#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/list_offsets.h"
#include "sim/clients/error_meaning.h"
#include "sim/clients/request_parts.h"
#include "sim/clients/user_partitions.h"

#include <algorithm>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
namespace partition_ns = broker::partition;
using broker::Offset;
using protocol::KafkaError;

namespace {

constexpr std::int32_t fetch_max_wait_ms = 500;

template <class T>
void append(std::vector<T>& all, const std::vector<T>& more) {
    all.insert(all.end(), more.begin(), more.end());
}

}  // namespace

Reader::Reader(const ClientConfig& config, ReaderRole role, const broker::Topics& topics,
               ClientPort& port, Recorder& recorder, std::optional<std::uint64_t> stops_at)
    : Client{config, topics, port},
      role_{role},
      queue_{topics.partitions().size()},
      waiting_(topics.brokers()),
      recorder_{recorder},
      stops_at_{stops_at},
      fetched_{recorder},
      request_random_{config.seed, "reader.request", config.id},
      epoch_random_{config.seed, "reader.epoch", config.id} {
    partitions_.resize(topics.partitions().size());
    for (const broker::PartitionInfo& info : topics.partitions()) {
        partitions_[info.id.value()].complete = !is_used_from_start(topics.topic_of(info.id));
    }
    begun_ = role == ReaderRole::consumer;
}

void Reader::on_created(std::uint32_t partition) {
    partitions_[partition].complete = false;
    partitions_[partition].began = now();
    queue_.add(partition);
    Client::on_created(partition);
}

void Reader::on_deleted(std::uint32_t partition) {
    partitions_[partition].complete = true;
    Client::on_deleted(partition);
}

void Reader::begin() {
    begun_ = true;
    pump();
}

bool Reader::active() const {
    return begun_ && !stopped_ && !complete();
}

bool Reader::complete() const {
    return std::all_of(partitions_.begin(), partitions_.end(),
                       [](const Partition& partition) { return partition.complete; });
}

bool Reader::wants_metadata() const {
    return active();
}

Time Reader::own_deadline() const {
    Time deadline = Time::never();
    if (!active()) {
        return deadline;
    }
    for (std::uint32_t const index : queue_) {
        const Partition& partition = partitions_[index];
        if (!partition.asked && !partition.complete && partition.retry_at > now()) {
            deadline = earlier(deadline, partition.retry_at);
        }
    }
    return deadline;
}

void Reader::back_off(Partition& partition) {
    partition.retry_at = now() + backoff();
}

void Reader::end_request(std::uint32_t index) {
    Partition& partition = partitions_[index];
    partition.asked = false;
    if (partition.waits_at) {
        --waiting_[*partition.waits_at];
        partition.waits_at.reset();
    }
    queue_.add(index);
}

void Reader::work() {
    if (!active()) {
        return;
    }
    for (std::uint32_t const partition : queue_) {
        if (!may_ask(partition)) {
            continue;
        }
        std::uint32_t const broker = *cluster_.leader(partition);
        if (partitions_[partition].wants_records(role_)) {
            ask_records(partition, broker);
        } else {
            ask_offset(partition, broker);
        }
    }
    queue_.remove_if([this](std::uint32_t index) {
        return partitions_[index].asked || partitions_[index].complete;
    });
}

bool Reader::may_ask(std::uint32_t index) {
    Partition& partition = partitions_[index];
    if (partition.asked || partition.complete || partition.retry_at > now()) {
        return false;
    }
    maybe_start_over(partition);
    std::optional<std::uint32_t> const broker = cluster_.leader(index);
    return broker && reach(*broker);
}

void Reader::maybe_start_over(Partition& partition) const {
    // Each pass over the log sends at least one fetch, however short reread_after is.
    if (habits_.reread_after == Duration{} || !partition.fetched ||
        now() < partition.began + habits_.reread_after) {
        return;
    }
    partition.began = now();
    partition.fetched = false;
    partition.position = 0;
    partition.seeks = true;
    partition.asks_end = true;
}

void Reader::ask_offset(std::uint32_t partition, std::uint32_t broker) {
    bool const asks_start = partitions_[partition].seeks && !partitions_[partition].asks_end;
    partitions_[partition].asked = true;
    list_offsets(broker, partition,
                 asks_start ? protocol::timestamp_earliest : protocol::timestamp_latest,
                 config_.request_timeout);
}

std::int32_t Reader::draw_epoch(const Partition& partition) {
    constexpr std::uint64_t names_one_in = 4;
    constexpr std::uint64_t is_ahead_one_in = 64;
    constexpr std::int16_t version_of_epochs = 9;
    if (role_ != ReaderRole::consumer || partition.epoch < 0 ||
        config_.versions.fetch < version_of_epochs) {
        return -1;
    }
    std::uint64_t const draw = epoch_random_.below(is_ahead_one_in);
    std::int64_t const later = draw == 0 ? 1 : 0;
    return draw % names_one_in == 0 ? static_cast<std::int32_t>(partition.epoch + later) : -1;
}

RequestTag Reader::fetch_tag(std::uint32_t first, std::uint32_t broker) {
    RequestTag tag = next_tag(RequestKind::fetch, config_.versions.fetch);
    tag.partition = first;
    tag.fetch_offset = partitions_[first].position;
    tag.named_epoch = draw_epoch(partitions_[first]);
    std::vector<RequestTag> further;
    for (std::uint32_t const other : queue_) {
        if (further.size() + 1 >= habits_.partitions_per_request) {
            break;
        }
        if (other != first && cluster_.leads(broker, other) && may_ask(other) &&
            partitions_[other].wants_records(role_)) {
            RequestTag& part = further.emplace_back(tag);
            part.partition = other;
            part.fetch_offset = partitions_[other].position;
            part.named_epoch = draw_epoch(partitions_[other]);
        }
    }
    tag.further = std::move(further);
    if (habits_.partitions_per_request > 1) {
        tag.missing_at = draw_missing(request_random_);
    }
    return tag;
}

void Reader::ask_records(std::uint32_t partition, std::uint32_t broker) {
    protocol::FetchRequest request;
    RequestTag tag = fetch_tag(partition, broker);
    // At most one long poll per broker. Responses come in request order, so further long polls, and
    // every request behind them, would time out.
    bool const kept = waiting_[broker] > 0;
    bool const waits = role_ == ReaderRole::consumer && !kept;
    request.max_wait_ms = waits ? fetch_max_wait_ms : 0;
    tag.max_wait = Duration{std::int64_t{request.max_wait_ms} * 1'000'000};
    tag.fetch_bytes = habits_.fetch_bytes;
    request.min_bytes = habits_.fetch_min_bytes;
    tag.min_bytes = habits_.fetch_min_bytes;
    add_parts(request, tag, topics_, [this](const RequestTag& of, protocol::FetchPartition& part) {
        part.fetch_offset = Offset{of.fetch_offset};
        part.current_leader_epoch = of.named_epoch;
        part.max_bytes = habits_.fetch_bytes;
        if (is_sloppy()) {  // as sarama, which leaves zeros in fields that it does not use
            part.current_leader_epoch = std::max(of.named_epoch, 0);
            part.log_start_offset = Offset{0};
        }
    });
    if (is_sloppy()) {  // the broker has no transactions, sessions or racks
        request.isolation_level = protocol::IsolationLevel::read_committed;
        request.session_epoch = 0;
        request.rack_id = "rack";
    }
    Bytes frame = frame_of(tag, request);
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        Partition& asked = partitions_[of.partition];
        if (waits) {
            asked.waits_at = broker;
            ++waiting_[broker];
        }
        asked.asked = true;
        asked.fetched = true;
        if (role_ == ReaderRole::consumer) {
            recorder_.history().poll_invoke(now().nanoseconds(),
                                            recorder_.poller(config_.id, of.partition));
        }
    });
    Duration const wait{waits || kept ? std::int64_t{fetch_max_wait_ms} * 1'000'000 : 0};
    Client::send(broker, tag, config_.request_timeout + wait, std::move(frame));
}

void Reader::unanswered(const Request& request) {
    for_each_part(request.tag, [this](const RequestTag& tag, std::size_t) {
        end_request(tag.partition);
        if (tag.kind == RequestKind::fetch) {
            end_poll(tag.partition, reports::OpType::info);
        }
        back_off(partitions_[tag.partition]);
    });
}

void Reader::answered(const Request& request, ByteSpan body) {
    if (request.tag.kind == RequestKind::list_offsets) {
        on_offset_answer(request.tag.partition, body, request.tag.version);
        return;
    }
    broker::Result<protocol::FetchResponse> const response =
        protocol::decode<protocol::FetchResponse>(body, request.tag.version);
    for_each_part(request.tag, [&](const RequestTag& tag, std::size_t place) {
        on_fetch(tag, place, part_about(response, topics_, tag.partition));
    });
}

bool Reader::is_over(std::uint32_t partition) {
    if (!stopped_ && port_.was_deleted(partition)) {
        on_deleted(partition);
        return true;
    }
    return stopped_;
}

void Reader::on_offset_answer(std::uint32_t index, ByteSpan body, std::int16_t version) {
    Partition& partition = partitions_[index];
    end_request(index);
    if (is_over(index)) {
        return;
    }
    broker::Result<protocol::ListOffsetsResponse> const response =
        protocol::decode<protocol::ListOffsetsResponse>(body, version);
    const protocol::ListOffsetsPartitionResponse* const part = part_about(response, topics_, index);
    if (part != nullptr && part->error == KafkaError::none) {
        on_offset(index, part->offset.value());
        return;
    }
    if (part != nullptr && means_stale_leader(part->error)) {
        cluster_.forget_leader(index);
    }
    back_off(partition);
}

void Reader::on_offset(std::uint32_t index, std::int64_t offset) {
    Partition& partition = partitions_[index];
    if (partition.asks_end) {
        partition.asks_end = false;  // the consumer only measured its lag; the result is unused
        return;
    }
    if (partition.seeks) {
        partition.seeks = false;
        partition.position = std::max(partition.position, offset);
        partition.start = partition.position;
        if (role_ == ReaderRole::consumer) {
            reports::KeyId const key = recorder_.key(index);
            recorder_.history().assign(now().nanoseconds(), recorder_.poller(config_.id, index),
                                       reports::OpType::ok, std::span{&key, 1},
                                       reports::Choice::yes);
            return;
        }
        // The broker has meanwhile deleted the records below the new log start. The final read
        // drops them too, and looks up the log end again.
        partition.end.reset();
        std::int64_t const start = partition.start;
        std::erase_if(partition.records,
                      [start](const reports::Record& record) { return record.offset < start; });
        std::erase_if(partition.control, [start](std::int64_t at) { return at < start; });
        std::erase_if(partition.corrupt, [start](std::int64_t at) { return at < start; });
    } else if (partition.owed && offset <= *partition.owed) {
        cluster_.forget_leader(index);
        cluster_.next_contact();
        back_off(partition);
    } else {
        partition.end = offset;
    }
    if (partition.end && partition.position >= *partition.end) {
        write_drain(index);
    }
}

void Reader::on_fetch(const RequestTag& tag, std::size_t place,
                      const protocol::FetchPartitionResponse* answer) {
    std::uint32_t const index = tag.partition;
    std::int64_t const from = tag.fetch_offset;
    Partition& partition = partitions_[index];
    end_request(index);
    if (is_over(index)) {
        end_poll(index, reports::OpType::info);
        return;
    }
    if (answer == nullptr) {
        end_poll(index, reports::OpType::info);
        back_off(partition);
        return;
    }
    const protocol::FetchPartitionResponse& part = *answer;
    partition.epoch = part.error == KafkaError::none ? answer_->epoch(place) : -1;
    if (part.error != KafkaError::none) {
        port_.refused("fetch_error", cluster_.leader(index).value_or(cluster_.contact()),
                      part.error);
        end_poll(index, reports::OpType::info);
        if (means_stale_leader(part.error)) {
            cluster_.forget_leader(index);
        }
        if (part.error == KafkaError::offset_out_of_range) {
            partition.seeks = true;  // retention deleted the records at the reader's offset
        }
        back_off(partition);
        return;
    }
    if (!part.records.empty() && habits_.partitions_per_request > 1) {
        // Rotate the partitions as Kafka's consumers do, so that one busy partition does not fill
        // every response (KIP-74).
        queue_.move_to_end(index);
    }
    fetched_.read(part.records, from, partition.position);
    partition.moves += fetched_.position() > partition.position ? 1 : 0;
    partition.position = fetched_.position();
    records_read_ += fetched_.records().size();
    if (role_ == ReaderRole::drain) {
        append(partition.records, fetched_.records());
        append(partition.control, fetched_.control());
        append(partition.corrupt, fetched_.corrupt());
        if (partition.position >= *partition.end) {
            write_drain(index);
        } else if (part.records.empty()) {
            back_off(partition);  // an older leader answered, or the watermark is not known yet
        }
        return;
    }
    if (stops_at_ && records_read_ >= *stops_at_) {
        stopped_ = true;
    }
    reports::PollPart poll;
    poll.key = recorder_.key(index);
    // A high watermark from an unknown term cannot be compared with others.
    std::int64_t const epoch = answer_->epoch(place);
    poll.hw = epoch >= 0 ? part.high_watermark.value() : reports::absent;
    poll.from = from;
    poll.epoch = epoch >= 0 ? epoch : reports::absent;
    poll.records = fetched_.records();
    poll.corrupt = fetched_.corrupt();
    end_poll(index, reports::OpType::ok, std::span{&poll, 1});
}

void Reader::end_poll(std::uint32_t partition, reports::OpType type,
                      std::span<const reports::PollPart> parts) {
    if (role_ == ReaderRole::consumer) {
        recorder_.history().poll_done(now().nanoseconds(), recorder_.poller(config_.id, partition),
                                      type, parts);
    }
}

void Reader::write_drain(std::uint32_t index) {
    Partition& partition = partitions_[index];
    partition.complete = true;
    // Fetches may have returned records past the log end that the drain (the final read) looked up
    // at its start. The drain leaves such records out.
    std::int64_t const end = *partition.end;
    std::erase_if(partition.records, [end](const reports::Record& r) { return r.offset >= end; });
    std::erase_if(partition.control, [end](std::int64_t offset) { return offset >= end; });
    std::erase_if(partition.corrupt, [end](std::int64_t offset) { return offset >= end; });
    reports::Drain drain{recorder_.key(index),
                         partition.owed ? 0 : partition.start,
                         end,
                         partition.records,
                         partition.control,
                         partition.corrupt,
                         reports::absent,
                         reports::DrainSource::client};
    recorder_.history().drain(now().nanoseconds(), drain);
    partition.records = std::vector<reports::Record>{};
}

}  // namespace brokersim
