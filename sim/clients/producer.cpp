// Producer: forms batches, sends them, and handles their responses.
#include "sim/clients/producer.h"

#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/init_producer_id.h"
#include "sim/clients/batch_compression.h"
#include "sim/clients/batch_writer.h"
#include "sim/clients/client_clock.h"
#include "sim/clients/error_meaning.h"
#include "sim/clients/request_parts.h"
#include "sim/clients/send_history.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
namespace partition_ns = broker::partition;
using broker::Sequence;
using protocol::KafkaError;
using reports::OpType;

namespace {

ProducerBatch* find_batch(OpenBatches& batches, std::uint64_t cookie) {
    ProducerBatch* const at = std::ranges::lower_bound(batches, cookie, {}, &ProducerBatch::cookie);
    return at == batches.end() || at->cookie != cookie ? nullptr : at;
}

/// Whether the batch at index `place` is a retry, and an earlier batch went to a former leader.
bool retry_would_overtake(const OpenBatches& batches, std::size_t place,
                          std::optional<std::uint32_t> leader) {
    const ProducerBatch* const batch = &batches[place];
    return batch->state == ProducerBatch::State::backing_off &&
           std::any_of(batches.begin(), batch,
                       [leader](const ProducerBatch& earlier) { return earlier.leader != leader; });
}

std::int16_t wire_acks(ProducerAcks acks) {
    switch (acks) {
        case ProducerAcks::none:
            return 0;
        case ProducerAcks::leader:
            return 1;
        case ProducerAcks::all:
            return -1;
    }
    return -1;
}

}  // namespace

Producer::Producer(const ClientConfig& config, const ProducerConfig& producer, std::uint32_t number,
                   const Distribution& payload, const broker::Topics& topics, ClientPort& port,
                   Recorder& recorder)
    : Client{config, topics, port},
      producer_{producer},
      number_{number},
      payload_{payload},
      history_{recorder, producer_, config.id, number},
      run_id_{recorder.run_id()},
      times_{recorder.times()},
      payload_random_{config.seed, "producer.payload", number},
      age_random_{config.seed, "producer.record_age", number},
      request_random_{config.seed, "producer.request", number},
      pauses_{producer.pause_for, config.seed, number},
      retry_budget_{producer.retry_budget} {
    partitions_.resize(topics.partitions().size());
    for (Partition& partition : partitions_) {
        partition.next_sequence = producer.first_sequence;
        partition.next_unwrapped = producer.first_sequence;
    }
    if (producer_.acks != ProducerAcks::all) {
        producer_.idempotent = false;
    }
}

void Producer::produce(std::uint32_t partition) {
    ProducerMessage const message{next_sequence_,
                                  static_cast<std::uint32_t>(payload_.draw(payload_random_)),
                                  Duration{producer_.record_age.draw(age_random_)}};
    partitions_[partition].queued.push_back(Queued{message, pauses_.earliest(now())});
    busy_.add(partition);
    ++next_sequence_;
    ++open_messages_;
    if (pauses_.is_due(now())) {
        pauses_.begin(now(), hand_over(partition));
    }
    pump();
}

void Producer::work() {
    if (open_messages_ == 0) {
        return;
    }
    busy_.for_each([this](std::uint32_t partition) {
        expire(partition);
        if (partitions_[partition].is_idle()) {
            busy_.remove(partition);
        }
    });
    if (producer_.idempotent && pid_ < 0) {
        ask_producer_id();
    }
    busy_.in_turn(
        [this](std::uint32_t partition) { return cluster_.leader(partition); },
        [this](std::uint32_t partition, std::uint32_t broker) { work_on(partition, broker); });
}

void Producer::ask_producer_id() {
    if (pid_request_.is_asked || now() < pid_request_.retry_at || !reach(cluster_.contact())) {
        return;
    }
    RequestTag tag = next_tag(RequestKind::init_producer_id, config_.versions.init_producer_id);
    Bytes frame = frame_of(tag, protocol::InitProducerIdRequest{});
    pid_request_.is_asked = true;
    Client::send(cluster_.contact(), tag, config_.request_timeout, std::move(frame));
}

void Producer::restart_sequence(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    if ((producer_.flavour == ProducerFlavour::bump ||
         producer_.flavour == ProducerFlavour::implicit_ack) &&
        state.epoch < std::numeric_limits<std::int16_t>::max()) {
        state.raises_epoch = true;
    } else {
        pid_ = -1;
    }
}

void Producer::expire(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    while (!state.queued.empty() &&
           state.queued.front().accepted + producer_.delivery_timeout <= now()) {
        state.queued.pop_front();
        --open_messages_;
        ++counts_.never_sent;
        port_.happened("producer_expired", cluster_.leader(partition).value_or(cluster_.contact()));
    }
    // The producer gives up expired batches in order, never one before the batches ahead of it.
    while (!state.batches.empty() && state.batches.front().expires <= now() &&
           state.batches.front().state != BatchState::in_flight) {
        const Batch& batch = state.batches.front();
        finish(partition, batch.cookie, batch.maybe_appended ? OpType::info : OpType::fail, -1);
        port_.happened("producer_expired", cluster_.leader(partition).value_or(cluster_.contact()));
    }
}

[[gnu::flatten]] bool Producer::form_batch(std::uint32_t partition, Linger linger) {
    Partition& state = partitions_[partition];
    if (state.queued.empty() || state.queued.front().accepted > now() ||
        (producer_.idempotent && pid_ < 0)) {
        return false;
    }
    std::size_t count = std::min<std::size_t>(state.queued.size(), producer_.batch_records);
    while (state.queued[count - 1].accepted > now()) {
        --count;  // this message must wait until the producer's pause ends
    }
    bool const full = count == producer_.batch_records;
    if (!full && linger == Linger::holds &&
        state.queued.front().accepted + producer_.linger > now()) {
        return false;
    }
    if (producer_.idempotent && (state.pid != pid_ || state.raises_epoch)) {
        // A new id or epoch begins at sequence 0, once every batch of the old one has an outcome.
        bool const is_done = std::all_of(state.batches.begin(), state.batches.end(),
                                         [](const Batch& batch) { return batch.is_zombie; });
        if (!is_done) {
            return false;
        }
        if (state.pid >= 0) {
            state.next_sequence = 0;
            state.next_unwrapped = 0;
        }
        state.is_known = state.is_known && state.pid == pid_;
        state.epoch =
            state.pid == pid_ ? static_cast<std::int16_t>(state.epoch + 1) : std::int16_t{0};
        state.pid = pid_;
        state.raises_epoch = false;
    }
    Batch batch;
    ++next_cookie_;
    batch.cookie = next_cookie_;
    batch.expires = state.queued.front().accepted + producer_.delivery_timeout;
    batch.formed = now();
    for (std::size_t i = 0; i < count; ++i) {
        batch.messages.push_back(state.queued.front().message);
        state.queued.pop_front();
    }
    if (producer_.idempotent) {
        batch.pid = pid_;
        assign_sequence(state, batch);
    }
    encode_batch(partition, batch);
    history_.on_send(now(), partition, batch);
    state.batches.push_back(std::move(batch));
    if (memory_.expires_during_retries) {
        allow_copies_if_overtaken(state.batches);
    }
    return true;
}

inline void Producer::work_on(std::uint32_t partition, std::uint32_t broker) {
    // The batches of a partition may just have left in the request of another one.
    if (partitions_[partition].is_idle() || !reach(broker)) {
        return;
    }
    while (in_flight(broker) < producer_.max_in_flight) {
        Batch* const batch = next_batch(partition, Linger::holds);
        if (batch == nullptr) {
            return;
        }
        Part const part{partition, batch};
        if (producer_.partitions_per_request > 1) {
            send_batches(with_others(part, broker), broker);
        } else {
            send_batches({&part, 1}, broker);
        }
        busy_.note_served(partition, broker);
    }
}

std::vector<Producer::Part> Producer::with_others(const Part& first, std::uint32_t broker) {
    // Take at most one batch per partition: forming a second batch could invalidate the pointer to
    // the first.
    std::vector<Part> parts{first};
    for (bool const later : {true, false}) {  // round robin, starting after first.partition
        busy_.for_each([&](std::uint32_t other) {
            bool const may_join = (later ? other > first.partition : other < first.partition) &&
                                  parts.size() < producer_.partitions_per_request &&
                                  cluster_.leads(broker, other);
            if (Batch* const batch = may_join ? next_batch(other, Linger::is_over) : nullptr) {
                parts.push_back(Part{other, batch});
            }
        });
    }
    std::sort(parts.begin(), parts.end(), [](const Part& left, const Part& right) {
        return left.partition < right.partition;  // keeps the partitions of a topic together
    });
    return parts;
}

[[gnu::flatten]] void Producer::send_batches(std::span<const Part> parts, std::uint32_t broker) {
    RequestTag tag = next_tag(RequestKind::produce, config_.versions.produce);
    tag.acks = wire_acks(producer_.acks);
    name_parts(tag, parts.size(), [&](RequestTag& of, std::size_t place) {
        of.partition = parts[place].partition;
        of.batch_crc = parts[place].batch->crc;
        of.batch_bytes = static_cast<std::uint32_t>(parts[place].batch->records.size());
        of.producer_id = parts[place].batch->pid;
        of.producer_epoch = parts[place].batch->epoch;
        of.first_sequence = parts[place].batch->base_sequence;
        of.batch = parts[place].batch->cookie;
    });
    // A request with acks=0 never names a nonexistent partition, because the broker could refuse
    // that partition only by closing the connection.
    if (producer_.partitions_per_request > 1 && producer_.acks != ProducerAcks::none) {
        tag.missing_at = draw_missing(request_random_);
    }
    protocol::ProduceRequest request;
    request.acks = tag.acks;
    tag.max_wait = producer_.broker_timeout();
    request.timeout_ms = static_cast<std::int32_t>(tag.max_wait.nanoseconds() / 1'000'000);
    add_parts(request, tag, topics_, [&](const RequestTag& of, protocol::ProducePartition& part) {
        part.records = find_batch(partitions_[of.partition].batches, of.batch)->records;
    });
    Bytes frame = frame_of(tag, request);
    for (const Part& part : parts) {
        partitions_[part.partition].retries.remove(*part.batch);
        part.batch->state = BatchState::in_flight;
        ++part.batch->attempts;
        bool const same_leader = part.batch->leader == broker;
        part.batch->attempts_at_leader = same_leader ? part.batch->attempts_at_leader + 1 : 1;
        part.batch->leader = broker;
        part.batch->was_oldest = part.batch == &partitions_[part.partition].batches.front();
        if (part.batch->attempts > 1) {
            ++counts_.retries;
            port_.happened("producer_retry", broker);
        }
    }
    if (producer_.acks != ProducerAcks::none) {
        Client::send(broker, tag, config_.request_timeout, std::move(frame));
        return;
    }
    send_without_answer(broker, tag, std::move(frame));
    for_each_part(tag, [this](const RequestTag& of, std::size_t) {
        finish(of.partition, of.batch, OpType::ok, -1);
    });
}

void Producer::answered(const Request& request, ByteSpan body) {
    if (request.tag.kind == RequestKind::init_producer_id) {
        pid_request_.is_asked = false;
        broker::Result<protocol::InitProducerIdResponse> const response =
            protocol::decode<protocol::InitProducerIdResponse>(body, request.tag.version);
        if (response && response->error == KafkaError::none) {
            pid_ = response->producer_id.value();
            return;
        }
        pid_request_.retry_at = now() + backoff();
        cluster_.next_contact();
        return;
    }
    broker::Result<protocol::ProduceResponse> const response =
        protocol::decode<protocol::ProduceResponse>(body, request.tag.version);
    for_each_part(request.tag, [&](const RequestTag& tag, std::size_t) {
        on_part(tag, part_about(response, topics_, tag.partition));
    });
}

void Producer::on_part(const RequestTag& tag, const protocol::ProducePartitionResponse* answer) {
    std::uint32_t const partition = tag.partition;
    Batch* const batch = find_batch(partitions_[partition].batches, tag.batch);
    if (batch == nullptr) {  // the producer has given up the batch meanwhile
        bool const stored =
            answer != nullptr && (answer->error == KafkaError::none ||
                                  answer->error == KafkaError::duplicate_sequence_number);
        counts_.late_successes += stored ? 1 : 0;
        return;
    }
    if (answer == nullptr) {
        on_unknown_fate(partition, *batch);
        return;
    }
    const protocol::ProducePartitionResponse& part = *answer;
    if (part.error == KafkaError::none) {
        const OpenBatches& open = partitions_[partition].batches;
        while (producer_.flavour == ProducerFlavour::implicit_ack && producer_.idempotent &&
               open.front().cookie != tag.batch) {
            ++counts_.implicit_acks;
            finish(partition, open.front().cookie, OpType::ok, -1);
        }
        partitions_[partition].last_offset = part.base_offset.value();
        finish(partition, tag.batch, OpType::ok, part.base_offset.value());
        return;
    }
    if (part.error == KafkaError::duplicate_sequence_number) {
        finish(partition, tag.batch, OpType::ok, -1);  // appended earlier, offset unknown
        return;
    }
    port_.refused("produce_error", batch->leader, part.error);
    bool const unknown = !definitely_not_appended(part.error);
    batch->maybe_appended = batch->maybe_appended || unknown;
    if (part.error == KafkaError::not_leader_or_follower ||
        part.error == KafkaError::unknown_topic_or_partition ||
        // Like Kafka's producer, assume after these errors that the leader may have moved.
        part.error == KafkaError::kafka_storage_error) {
        cluster_.forget_leader(partition);
    }
    if (part.error == KafkaError::unknown_topic_or_partition && port_.was_deleted(partition)) {
        on_deleted(partition);
        return;
    }
    // OUT_OF_ORDER_SEQUENCE_NUMBER is transient if an earlier batch of the producer failed. The
    // producer then retries the earlier batch first. Without one, no retry can fill the gap.
    bool const out_of_order =
        part.error == KafkaError::out_of_order_sequence_number &&
        (!batch->was_oldest || producer_.flavour == ProducerFlavour::naive_bump);
    if (protocol::retriable(part.error) || out_of_order) {
        if (unknown) {
            on_unknown_fate(partition, *batch);
        } else if (out_of_order && producer_.flavour == ProducerFlavour::naive_bump) {
            retry(partition, *batch);
            bump_epoch(partition);
        } else {
            retry(partition, *batch);
        }
        return;
    }
    counts_.too_large += part.error == KafkaError::message_too_large ? 1 : 0;
    finish(partition, tag.batch, batch->maybe_appended ? OpType::info : OpType::fail, -1);
}

void Producer::unanswered(const Request& request) {
    if (request.tag.kind == RequestKind::init_producer_id) {
        pid_request_.is_asked = false;
        pid_request_.retry_at = now() + backoff();
        cluster_.next_contact();
        return;
    }
    for_each_part(request.tag, [this](const RequestTag& tag, std::size_t) {
        if (Batch* const batch = find_batch(partitions_[tag.partition].batches, tag.batch)) {
            if (memory_.expires_during_attempt && batch->base_sequence == 0) {
                // The unanswered request may still reach the broker after any number of later
                // batches.
                batch->may_straggle = true;
                allow_copies_with_first(partitions_[tag.partition].batches);
            }
            on_unknown_fate(tag.partition, *batch);
        }
    });
}

void Producer::finish(std::uint32_t partition, std::uint64_t cookie, OpType outcome,
                      std::int64_t base_offset) {
    Partition& state = partitions_[partition];
    Batch* const at = find_batch(state.batches, cookie);
    CHECK(at != nullptr);
    history_.on_outcome(now(), partition, *at, outcome, base_offset);
    open_messages_ -= at->messages.size();
    counts_.failed += outcome == OpType::fail ? at->messages.size() : 0;
    state.is_known = state.is_known || (outcome == OpType::ok && at->pid == state.pid);
    bool const is_given_up = outcome != OpType::ok && at->pid == pid_ && !at->is_zombie;
    state.retries.remove(*at);
    state.batches.erase(at);
    if (producer_.idempotent && is_given_up) {
        restart_sequence(partition);  // no other batch may reuse the sequence of an abandoned one
    }
}

bool Producer::has_messages_for(const std::function<bool(std::uint32_t)>& counts) const {
    bool has_any = false;
    busy_.for_each([&](std::uint32_t partition) {
        has_any = has_any || (!partitions_[partition].is_idle() && counts(partition));
    });
    return has_any;
}

void Producer::give_up() {
    for (std::uint32_t partition = 0; partition < partitions_.size(); ++partition) {
        give_up(partition);
    }
}

void Producer::give_up(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    counts_.never_sent += state.queued.size();
    open_messages_ -= state.queued.size();
    state.queued.clear();
    while (!state.batches.empty()) {
        const Batch& batch = state.batches.front();
        bool const unknown = batch.maybe_appended || batch.state == BatchState::in_flight;
        finish(partition, batch.cookie, unknown ? OpType::info : OpType::fail, -1);
    }
}

void Producer::on_deleted(std::uint32_t partition) {
    give_up(partition);
    Client::on_deleted(partition);
}

// ---------------------------------------------------------------------------------------------
// The identity of a batch (producer id, epoch, sequence), and its encoding

void Producer::assign_sequence(Partition& state, Batch& batch) const {
    auto const count = static_cast<std::int32_t>(batch.messages.size());
    batch.ordinal = state.next_ordinal++;
    batch.epoch = state.epoch;
    batch.base_sequence = state.next_sequence;
    batch.unwrapped = state.next_unwrapped;
    state.next_sequence =
        partition_ns::sequence_after(Sequence{state.next_sequence}, count).value();
    state.next_unwrapped += count;
}

void Producer::encode_batch(std::uint32_t partition, Batch& batch) {
    bool const has_append_time = producer_.timestamps == Timestamps::log_append;
    BatchWriter::Header header{.leader_epoch = is_sloppy() ? 0 : -1,
                               .has_append_time = has_append_time};
    if (producer_.idempotent) {
        header.producer_id = batch.pid;
        header.producer_epoch = batch.epoch;
        header.base_sequence = batch.base_sequence;
    }
    // Reserve once: a record needs at most this many bytes besides its value.
    constexpr std::size_t record_overhead_bytes = 28;
    std::size_t size = partition_ns::batch_header_size_bytes;
    for (const ProducerMessage& message : batch.messages) {
        size += message.payload_bytes + record_overhead_bytes;
    }
    batch.records.clear();
    batch.records.reserve(size);
    RecordTimes::Batch times;
    BatchWriter writer{batch.records, header};
    for (const ProducerMessage& message : batch.messages) {
        value_.clear();
        append_payload(value_, MessageIdentity{run_id_, number_, message.sequence},
                       message.payload_bytes, producer_.payload_content);
        BatchWriter::Record record{
            .value = value_,
            .timestamp_ms =
                shown_ms(producer_.timestamps, std::max(Time{}, batch.formed - message.age)),
            .has_headers = is_sloppy()};
        if (is_sloppy()) {
            record.key = ByteSpan{value_}.first(is_sloppy() ? 0 : 3);
        }
        if (times_.is_kept()) {
            times.push_back(record.timestamp_ms);
        }
        writer.add(record);
    }
    writer.finish();
    if (producer_.compression != Compression::none) {
        compress_batch(batch.records, static_cast<partition_ns::Codec>(producer_.compression));
    }
    partition_ns::RecordBatchView const whole{batch.records};
    batch.crc = whole.crc();
    // The broker must correct the header, as Kafka does, and so restore the checksum. sarama has
    // sent -1 there.
    if (!has_append_time && whole.max_timestamp_ms() >= 0 && is_sloppy()) {
        misstate_max_timestamp(batch.records, is_sloppy() ? whole.base_timestamp_ms() + 1000 : -1);
    }
    if (times_.is_kept()) {
        if (has_append_time) {  // the batch's timestamp overrides those of its records
            std::int64_t const latest_ms = *std::max_element(times.begin(), times.end());
            times.assign(times.size(), latest_ms);
        }
        times_.add(partition, batch.crc, std::move(times));
    }
}

void Producer::bump_epoch(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    if (state.epoch == std::numeric_limits<std::int16_t>::max()) {
        return;  // the epoch cannot rise further: retry without a bump
    }
    ++state.epoch;
    // A new epoch begins at sequence 0, whatever sequence the first epoch began at.
    state.next_sequence = 0;
    state.next_unwrapped = 0;
    for (Batch& batch : state.batches) {
        if (batch.state == BatchState::in_flight) {
            // The producer stops waiting for the response to the old epoch and sequence.
            batch.maybe_appended = true;
            batch.identity_maybe_stored = true;
            retry(partition, batch);
        }
        ++next_cookie_;
        batch.cookie = next_cookie_;
        if (batch.identity_maybe_stored) {
            ++batch.identities_maybe_stored;
            batch.identity_maybe_stored = false;
        }
        assign_sequence(state, batch);
        encode_batch(partition, batch);
    }
}

// ---------------------------------------------------------------------------------------------
// When a producer sends a batch again, and which batch goes next

void Producer::retry(std::uint32_t partition, Batch& batch) {
    RetryQueue& retries = partitions_[partition].retries;
    retries.remove(batch);
    batch.state = BatchState::backing_off;
    batch.retry_at = now() + backoff(batch.attempts_at_leader);
    if (batch.attempts > producer_.retry_attempts) {
        batch.expires = now();  // expire the batch, so that it is given up in order
    }
    if (!producer_.idempotent) {
        retries.add(batch);
    }
}

void Producer::on_unknown_fate(std::uint32_t partition, Batch& batch) {
    batch.maybe_appended = true;
    batch.identity_maybe_stored = true;
    retry(partition, batch);
    if (producer_.flavour == ProducerFlavour::naive_bump && producer_.idempotent) {
        bump_epoch(partition);
    }
    bool const may_copy = !producer_.idempotent && batch.expires > now();
    if (may_copy && !retry_budget_.take(batch.records.size())) {
        RetryQueue& retries = partitions_[partition].retries;
        retries.remove(batch);
        batch.expires = now();
        retries.add(batch);
    }
}

Producer::Batch* Producer::next_batch(std::uint32_t partition, Linger linger) {
    Partition& state = partitions_[partition];
    if (!producer_.idempotent) {
        if (std::optional<std::uint64_t> const due = state.retries.first_due(now())) {
            Batch* const batch = find_batch(state.batches, *due);
            return batch->expires > now() ? batch : nullptr;  // batches are given up in order
        }
        return form_batch(partition, linger) ? &state.batches.back() : nullptr;
    }
    auto const waits_for_earlier = [&](std::size_t place) {
        return producer_.flavour == ProducerFlavour::implicit_ack
                   ? retry_would_overtake(state.batches, place, cluster_.leader(partition))
                   : memory_.accepts_any_sequence && !state.is_known;
    };
    for (std::size_t i = 0;; ++i) {
        if (i == state.batches.size() && !form_batch(partition, linger)) {
            return nullptr;
        }
        if (i > 0 && waits_for_earlier(i)) {
            return nullptr;
        }
        Batch& batch = state.batches[i];
        bool const waits = batch.state == BatchState::backing_off && batch.retry_at > now();
        if (waits && !batch.is_zombie) {
            return nullptr;  // no later batch may overtake a retry
        }
        if (batch.state != BatchState::in_flight && batch.expires <= now()) {
            return nullptr;  // batches are given up in order
        }
        if (batch.state != BatchState::in_flight && !waits) {
            return &batch;
        }
    }
}

Time Producer::own_deadline() const {
    Time deadline = Time::never();
    if (open_messages_ == 0) {
        return deadline;
    }
    busy_.for_each([&](std::uint32_t partition) {
        const Partition& state = partitions_[partition];
        if (!state.queued.empty()) {
            Time const accepted = state.queued.front().accepted;
            deadline = earlier(deadline, accepted + producer_.delivery_timeout);
            if (accepted + producer_.linger > now()) {
                deadline = earlier(deadline, accepted + producer_.linger);
                // Also wake up when the producer's pause ends, because a batch may be full by then.
                Time const resumes = state.queued.back().accepted;
                deadline = resumes > now() ? earlier(deadline, resumes) : deadline;
            }
        }
        if (!producer_.idempotent) {
            deadline = earlier(deadline, state.retries.next_deadline(now()));
            return;
        }
        for (const Batch& batch : state.batches) {
            if (batch.state == BatchState::backing_off && batch.retry_at > now()) {
                deadline = earlier(deadline, batch.retry_at);
            }
            if (batch.state != BatchState::in_flight && batch.expires > now()) {
                deadline = earlier(deadline, batch.expires);
            }
        }
    });
    if (producer_.idempotent && pid_ < 0 && !pid_request_.is_asked &&
        pid_request_.retry_at > now()) {
        deadline = earlier(deadline, pid_request_.retry_at);
    }
    return deadline;
}

// ---------------------------------------------------------------------------------------------
// How an instance of a producer is replaced while it pauses, and how it returns

bool Producer::hand_over(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    bool const has_epoch = producer_.idempotent && state.pid >= 0 && state.pid == pid_ &&
                           !state.raises_epoch &&
                           state.epoch < std::numeric_limits<std::int16_t>::max();
    if (!memory_.keeps_epochs || producer_.flavour != ProducerFlavour::bump || !has_epoch ||
        !form_batch(partition, Linger::is_over)) {
        return false;
    }
    Batch& left = state.batches.back();
    left.is_zombie = true;
    left.state = BatchState::backing_off;
    left.retry_at = now() + producer_.pause_for;
    left.expires = left.retry_at + producer_.delivery_timeout;
    state.raises_epoch = true;
    return true;
}

void Producer::end_pauses() {
    pauses_.end(now());
    for (Partition& state : partitions_) {
        for (Queued& queued : state.queued) {
            queued.accepted = std::min(queued.accepted, now());
        }
        for (Batch& batch : state.batches) {
            if (batch.is_zombie) {
                batch.retry_at = std::min(batch.retry_at, now());
                batch.expires = std::min(batch.expires, now() + producer_.delivery_timeout);
            }
        }
    }
    pump();
}

}  // namespace brokersim
