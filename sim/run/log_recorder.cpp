// Stamps moments, finds messages in produce requests and their responses, and makes excerpts.
#include "sim/run/log_recorder.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "faults/engine/fault_engine.h"
#include "faults/fault_type.h"
#include "sim/clients/request_parts.h"

#include <algorithm>
#include <tuple>

namespace brokersim {

namespace protocol = broker::protocol;
using reports::Cargo;
using reports::Change;
using reports::Moment;

std::size_t LogRecorder::add(Moment moment) {
    moment.event = event_;
    moment.time_ns = time_ns_;
    idle_moments_ += moment.is_heartbeat() ? 1U : 0U;
    moments.push_back(moment);
    return moments.size() - 1;
}

void LogRecorder::add_stations(reports::Rung station, std::span<const std::uint32_t> messages) {
    station.event = event_;
    station.count = 1;
    auto const place = [](const Moment& of) {
        return std::tuple{of.change, of.event, of.node, of.peer, of.index, of.term, of.offset};
    };
    for (std::uint32_t const message : messages) {
        station.item = message;
        Moment* const last = moments.size() == 0 ? nullptr : &moments[moments.size() - 1];
        if (last != nullptr && last->item + last->count == message &&
            place(last->of(message)) == place(station) &&
            tables.messages[message].producer == tables.messages[message - 1].producer &&
            tables.messages[message].sequence == tables.messages[message - 1].sequence + 1 &&
            last->partition == station.partition) {
            ++last->count;
        } else {
            add(station);
        }
        station.offset += station.offset < 0 ? 0 : 1;
    }
}

void LogRecorder::arrive(std::size_t flight) {
    Moment& sent = moments[flight];
    sent.took = static_cast<std::uint32_t>(event_ - sent.event);
    sent.arrival_ns = time_ns_;
}

void LogRecorder::on_event(std::uint64_t number, Time time, const Work& /*work*/) {
    event_ = number;
    time_ns_ = time.nanoseconds();
}

void LogRecorder::on_phase(std::string_view name) {
    add({.change = Change::phase, .item = tables.add_text(std::string{name})});
}

void LogRecorder::on_fault(std::uint32_t number, const ElementState& element, bool begins) {
    if (!begins || faults_.contains(number)) {
        return;  // its last stage may end later than its time
    }
    faults_[number] = static_cast<std::uint32_t>(tables.faults.size());
    reports::Fault& added = tables.faults.emplace_back();
    added.id = element.element.id;
    added.kind = fault_text(element.element);
    added.meaning = element.element.kind->text;
    added.group = element.element.kind->group;
    for (std::uint32_t const host : element.hosts) {
        added.nodes.push_back(host + 1);
    }
    added.event = event_;
    added.time_ns = time_ns_;
    add({.change = Change::fault_began,
         .node = added.nodes.empty() ? 0 : added.nodes.front(),
         .item = faults_[number]});
}

void LogRecorder::on_fault_over(std::uint32_t number) {
    reports::Fault& over = fault(number);
    over.end_ns = time_ns_;
    over.end_event = event_;
    add({.change = Change::fault_ended,
         .node = over.nodes.empty() ? 0 : over.nodes.front(),
         .item = faults_[number]});
}

void LogRecorder::begin_logs(std::uint32_t nodes, std::span<const std::string> labels,
                             std::string_view run) {
    for (const std::string& label : labels) {
        tables.partitions.push_back({label, nodes});
    }
    tables.brokers = nodes;
    tables.run = run;
    for (Change const station :
         {Change::admitted, Change::appended, Change::written, Change::synced, Change::committed}) {
        tables.hidden_stations[static_cast<std::size_t>(station)] = true;  // until a fact has it
    }
}

void LogRecorder::on_rung(const reports::TracedMessage& message, const reports::Rung& rung) {
    std::uint32_t const id = messages_->id_of(message);
    tables.producer_acks[message.producer] = reports::Acks::all;
    tables.hidden_stations[static_cast<std::size_t>(rung.change)] = false;
    add_stations(rung, {&id, 1});
}

void LogRecorder::on_request_sent(std::uint32_t connection, const Connection& to,
                                  const RequestTag& tag, ByteSpan frame) {
    if (tag.kind != RequestKind::produce || frame.size() <= protocol::frame_length_size_bytes) {
        return;
    }
    auto const request =
        protocol::decode_request_frame(frame.subspan(protocol::frame_length_size_bytes));
    if (!request) {
        return;
    }
    auto const produce = protocol::decode<protocol::ProduceRequest>(request->body, tag.version);
    Asked& asked = asked_[{connection, tag.correlation_id}] = Asked{tag, to.broker + 1};
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        const protocol::ProducePartition* const part = part_about(produce, *topics_, of.partition);
        std::span const ids = messages_->ids(asked.messages.emplace_back(
            part == nullptr ? MessageIds{} : messages_->of_batch(part->records, of.partition)));
        add_stations({.change = Change::sent, .partition = of.partition, .peer = asked.broker},
                     ids);
        if (!ids.empty()) {
            tables.producer_acks[tables.messages[ids.front()].producer] =
                tag.acks == 0   ? reports::Acks::zero
                : tag.acks == 1 ? reports::Acks::one
                                : reports::Acks::all;
        }
        if (detail_ == LogDetail::all) {
            asked.flights.push_back(add({.change = Change::flight,
                                         .cargo = Cargo::produce,
                                         .partition = of.partition,
                                         .peer = asked.broker}));
        }
    });
}

void LogRecorder::on_request_received(std::uint32_t node, std::uint32_t incarnation,
                                      std::uint32_t connection, ByteSpan payload) {
    received_[node].clear();
    auto const request = protocol::decode_request_frame(payload);
    auto const found =
        request ? asked_.find({connection, request->header.correlation_id}) : asked_.end();
    if (found == asked_.end()) {
        return;
    }
    Asked& asked = found->second;
    for (std::size_t const flight : std::exchange(asked.flights, {})) {
        arrive(flight);
    }
    for_each_part(asked.tag, [&](const RequestTag& of, std::size_t place) {
        received_[node].emplace(of.partition, asked.messages[place]);
        add_stations({.change = Change::received,
                      .node = node,
                      .incarnation = incarnation,
                      .partition = of.partition},
                     messages_->ids(asked.messages[place]));
    });
}

void LogRecorder::on_answer(Asked& asked, ByteSpan payload, reports::Rung station) {
    auto const frame = protocol::decode_response_frame(payload);
    if (!frame) {
        return;
    }
    auto const response =
        protocol::decode<protocol::ProduceResponse>(frame->body, asked.tag.version);
    for_each_part(asked.tag, [&](const RequestTag& of, std::size_t place) {
        const auto* const part = part_about(response, *topics_, of.partition);
        // Clients treat DUPLICATE_SEQUENCE_NUMBER as a success without an offset.
        bool const has_offset = part != nullptr && part->error == protocol::KafkaError::none;
        bool const is_stored =
            has_offset ||
            (part != nullptr && part->error == protocol::KafkaError::duplicate_sequence_number);
        station.partition = of.partition;
        station.offset = has_offset ? part->base_offset.value() : -1;
        add_stations(station, messages_->ids(is_stored ? asked.messages[place] : MessageIds{}));
        if (detail_ == LogDetail::all && station.change == Change::ack_sent) {
            asked.flights.push_back(add({.change = Change::flight,
                                         .cargo = Cargo::produce_reply,
                                         .refused = !is_stored,
                                         .node = station.node,
                                         .partition = of.partition}));
        }
    });
}

void LogRecorder::on_answer_sent(std::uint32_t node, std::uint32_t incarnation,
                                 std::uint32_t connection, const RequestTag& tag,
                                 ByteSpan payload) {
    auto const asked = asked_.find({connection, tag.correlation_id});
    if (tag.kind == RequestKind::produce && asked != asked_.end()) {
        on_answer(asked->second, payload,
                  {.change = Change::ack_sent, .node = node, .incarnation = incarnation});
    }
}

void LogRecorder::on_answer_received(std::uint32_t connection, ByteSpan payload) {
    auto const frame = protocol::decode_response_frame(payload);
    auto const asked = frame ? asked_.find({connection, frame->correlation_id}) : asked_.end();
    if (asked != asked_.end()) {
        for (std::size_t const flight : asked->second.flights) {
            arrive(flight);
        }
        on_answer(asked->second, payload, {.change = Change::acked, .peer = asked->second.broker});
        asked_.erase(asked);
    }
}

reports::Timeline LogRecorder::timeline(std::optional<reports::Timeline::Excerpt> excerpt,
                                        std::span<const std::uint32_t> messages) const {
    reports::Timeline log = tables;
    log.excerpt = excerpt;
    std::vector<Moment>& kept = log.moments;
    if (!excerpt) {
        kept.reserve(moments.size());
        moments.for_each([&](const Moment& moment) { kept.push_back(moment); });
        return log;
    }
    std::vector<bool> is_traced(log.messages.size(), false);
    for (std::uint32_t const message : messages) {
        is_traced[message] = true;
    }
    // Outside its events, the excerpt has the last sampled moment of each replica in each period.
    // That includes the last one before those events, and the last one of the run.
    constexpr std::size_t samples = 20'000;
    constexpr std::size_t periods_max = 400;
    std::size_t const replicas = std::max<std::size_t>(log.brokers * log.partitions.size(), 1);
    std::uint64_t const period =
        event_ / std::clamp<std::size_t>(samples / replicas, 1, periods_max) + 1;
    std::map<std::tuple<Change, std::uint32_t, std::uint32_t>, std::size_t> latest;  // in `kept`
    auto const sample = [&](const Moment& moment) {
        auto const [at, is_first] =
            latest.try_emplace({moment.change, moment.node, moment.partition}, kept.size());
        std::uint64_t const earlier = is_first ? 0 : kept[at->second].event;
        if (is_first || moment.event / period != earlier / period ||
            (moment.event >= excerpt->from && earlier <= excerpt->to)) {
            at->second = kept.size();
            kept.emplace_back();
        }
        kept[at->second] = moment;
    };
    moments.for_each([&](const Moment& moment) {
        bool const is_cut = !excerpt->is_quiet || moment.is_heartbeat();
        if (is_cut && reports::is_station(moment.change)) {
            for (std::uint32_t const message : moment.messages()) {
                if (is_traced[message]) {
                    kept.push_back(moment.of(message));
                }
            }
        } else if (is_cut &&
                   (moment.change == Change::commit_moved || moment.change == Change::stored)) {
            sample(moment);
        } else if (!is_cut || moment.change != Change::flight || excerpt->has(moment.event)) {
            kept.push_back(moment);
        }
    });
    std::ranges::stable_sort(kept, {}, &Moment::event);
    return log;
}

}  // namespace brokersim
