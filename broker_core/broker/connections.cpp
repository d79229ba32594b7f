// Sends responses in request order and assembles produce responses from their parts.
#include "broker_core/broker/connections.h"

#include "broker_core/base/check.h"
#include "broker_core/protocol/produce.h"

#include <algorithm>
#include <utility>

namespace broker {

std::uint64_t Connections::open_slot(const ClientRequest& request) {
    Connection& entry = connections_[request.connection];
    Slot& slot = entry.slots.emplace_back();
    slot.correlation_id = request.header.correlation_id;
    slot.api_version = request.header.api_version;
    ++unanswered_;
    update_reading(request.connection, entry);
    return entry.first + entry.slots.size() - 1;
}

std::uint64_t Connections::open_fetch_slot(const ClientRequest& request) {
    std::uint64_t const slot = open_slot(request);
    Connection& entry = connections_[request.connection];
    entry.slots.back().is_fetch = true;
    entry.slots.back().starved = entry.starved;
    ++entry.fetches;
    update_reading(request.connection, entry);
    return slot;
}

void Connections::open_deferred_slot(const ClientRequest& request) {
    std::uint64_t const slot = open_slot(request);
    Connection& entry = connections_[request.connection];
    entry.slots.back().is_deferred = true;
    append(entry.slots.back().frame, request.body);
    hold(request.connection, slot, {.requests_bytes = request.body.size()});
    if (slot == entry.first) {
        due_.push_back({request.connection, slot});
    }
}

Connections::DueSlot Connections::take_due() {
    DueSlot const due = due_.front();
    due_.pop_front();
    return due;
}

void Connections::set_waiting(ConnectionId connection, std::size_t bytes) {
    auto at = connections_.find(connection);
    if (at == connections_.end()) {
        if (bytes == 0) {
            return;
        }
        at = connections_.emplace(connection, Connection{}).first;
    }
    at->second.waiting_bytes = bytes;
    update_reading(connection, at->second);
}

void Connections::hold(ConnectionId connection, std::uint64_t slot, const Network::Held& held) {
    Connection& entry = connections_.at(connection);
    set_held(entry, entry.slots[slot - entry.first], held);
    tell_held(connection, entry);
}

void Connections::set_held(Connection& connection, Slot& slot, const Network::Held& held) {
    Network::Held const former = std::exchange(slot.held, held);
    connection.held.working_bytes += held.working_bytes - former.working_bytes;
    connection.held.responses_bytes += held.responses_bytes - former.responses_bytes;
    connection.held.requests_bytes += held.requests_bytes - former.requests_bytes;
}

void Connections::tell_held(ConnectionId id, Connection& connection) {
    Network::Held held = connection.held;
    held.working_bytes += connection.waiting_bytes;
    held.requests_bytes += connection.slots.capacity() * sizeof(Slot);
    if (std::exchange(connection.told, held) != held) {
        network_.hold(id, held);
    }
}

void Connections::update_reading(ConnectionId id, Connection& connection) {
    tell_held(id, connection);
    bool const full =
        connection.slots.size() >= pipelined_max_ || connection.fetches >= fetches_max;
    bool const read = !full && connection.waiting_bytes == 0;
    if (read == connection.read) {
        return;
    }
    connection.read = read;
    if (!read) {
        probes_.reached(Probe::reading_stopped);
        if (full) {
            probes_.reached(Probe::pipeline_full);
        }
    }
    network_.read(id, read ? Network::Reading::yes : Network::Reading::no);
}

Slot* Connections::find(ConnectionId connection, std::uint64_t slot) {
    auto const at = connections_.find(connection);
    if (at == connections_.end() || slot < at->second.first) {
        return nullptr;
    }
    CHECK(slot - at->second.first < at->second.slots.size());
    Slot& found = at->second.slots[slot - at->second.first];
    return found.answered ? nullptr : &found;
}

void Connections::answer(ConnectionId connection, std::uint64_t slot, Bytes frame) {
    Slot* const found = find(connection, slot);
    if (found == nullptr) {
        return;
    }
    found->frame = std::move(frame);
    complete(connection, *found);
}

void Connections::complete(ConnectionId id, Slot& slot) {
    slot.answered = true;
    --unanswered_;
    Connection& connection = connections_.find(id)->second;
    if (&slot != &connection.slots.front()) {
        std::size_t const results_bytes = slot.produce.capacity() * sizeof(ProduceResult);
        set_held(connection, slot, {.responses_bytes = slot.frame.capacity() + results_bytes});
    }
    flush(id, connection);
}

std::uint64_t Connections::end_part(const wal::ProducePart& part, protocol::KafkaError error,
                                    const BatchOffsets& place) {
    Slot* const slot = find(part.connection, part.slot);
    if (slot == nullptr) {
        return 0;
    }
    ProduceResult& result = slot->produce[part.part];
    if (result.done) {
        return 0;
    }
    result.done = true;
    result.error = error;
    result.place = place;
    CHECK(slot->produce_open > 0);
    --slot->produce_open;
    std::uint64_t const released = result.admitted_bytes;
    result.admitted_bytes = 0;
    if (slot->produce_open == 0) {
        encode_produce(*slot);
        complete(part.connection, *slot);
    }
    return released;
}

void Connections::encode_produce(Slot& slot) {
    protocol::ProduceResponse response;
    for (const ProduceResult& result : slot.produce) {
        bool const unknown = !result.partition;
        std::string_view const name = unknown ? std::string_view{result.unknown_topic}
                                              : topics_.topic_of(*result.partition).name;
        if (response.topics.empty() || response.topics[response.topics.size() - 1].name != name) {
            response.topics.add().name = name;
        }
        protocol::ProducePartitionResponse& part =
            response.topics[response.topics.size() - 1].partitions.add();
        part.index = unknown ? result.unknown_index : topics_.partition(*result.partition).index;
        part.error = result.error;
        part.base_offset = result.place.base_offset;
        part.log_start_offset = result.place.log_start;
    }
    protocol::append_response(slot.frame, slot.correlation_id, response, slot.api_version);
}

void Connections::flush(ConnectionId id, Connection& connection) {
    while (!connection.slots.empty() && connection.slots.front().answered) {
        set_held(connection, connection.slots.front(), {});
        tell_held(id, connection);  // first, or the response would count twice
        network_.respond(id, std::move(connection.slots.front().frame));
        connection.fetches -= connection.slots.front().is_fetch ? 1U : 0U;
        connection.slots.pop_front();
        ++connection.first;
        if (!connection.slots.empty() && connection.slots.front().is_deferred) {
            due_.push_back({id, connection.first});
        }
    }
    if (connection.slots.empty()) {
        connection.slots = {};  // an idle connection holds nothing
    }
    update_reading(id, connection);
}

std::vector<wal::ProducePart> Connections::open_parts() const {
    std::vector<wal::ProducePart> open;
    for (const auto& [id, connection] : connections_) {
        for (std::size_t slot = 0; slot < connection.slots.size(); ++slot) {
            const std::vector<ProduceResult>& parts = connection.slots[slot].produce;
            for (std::uint32_t part = 0; part < parts.size(); ++part) {
                if (!parts[part].done) {
                    open.push_back(
                        {.connection = id, .slot = connection.first + slot, .part = part});
                }
            }
        }
    }
    return open;
}

std::uint64_t Connections::forget(ConnectionId connection) {
    auto const at = connections_.find(connection);
    if (at == connections_.end()) {
        return 0;
    }
    std::uint64_t const released = drop_slots(at->second, at->second.slots.begin());
    connections_.erase(at);
    return released;
}

std::uint64_t Connections::drop_slots(Connection& connection, Slot* first) {
    std::uint64_t released = 0;
    for (Slot* slot = first; slot != connection.slots.end(); ++slot) {
        set_held(connection, *slot, {});
        unanswered_ -= slot->answered ? 0U : 1U;
        connection.fetches -= slot->is_fetch ? 1U : 0U;
        for (const ProduceResult& result : slot->produce) {
            released += result.admitted_bytes;
        }
    }
    connection.slots.erase(first, connection.slots.end());
    return released;
}

std::uint64_t Connections::drop_unsent_acks() {
    auto const says_stored = [](const ProduceResult& result) {
        return result.done && (result.error == protocol::KafkaError::none ||
                               result.error == protocol::KafkaError::duplicate_sequence_number);
    };
    std::uint64_t released = 0;
    for (auto& [id, connection] : connections_) {
        Slot* const first =
            std::find_if(connection.slots.begin(), connection.slots.end(), [&](const Slot& slot) {
                return std::any_of(slot.produce.begin(), slot.produce.end(), says_stored);
            });
        released += drop_slots(connection, first);
    }
    return released;
}

std::uint64_t Connections::close(ConnectionId connection) {
    network_.close(connection);
    return forget(connection);
}

std::uint64_t Connections::close_all() {
    std::uint64_t released = 0;
    while (!connections_.empty()) {
        released += close(connections_.begin()->first);
    }
    return released;
}

}  // namespace broker
