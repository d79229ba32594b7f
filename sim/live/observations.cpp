// Turns the clients' observations into the operations of a history.
#include "sim/live/observations.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

template <class Item>
std::vector<Item> copy_of(std::span<const Item> items) {
    return {items.begin(), items.end()};
}

}  // namespace

using reports::OpType;

void Observations::add_producer(const ProducerConfig& config) {
    constexpr std::array words = {reports::Acks::zero, reports::Acks::one, reports::Acks::all};
    producers_.push_back({words[static_cast<std::size_t>(config.acks)], config.idempotent,
                          ResendBounds{config.retry_backoff}});
}

void Observations::sent(std::int64_t time_ns, const Message& message) {
    producers_[message.producer].bounds.on_send();
    seen_.push_back(Seen{Kind::sent, message.producer, message.partition, time_ns, reports::absent,
                         recorder_.message(message.producer + 1, message.sequence),
                         message.sequence});
}

void Observations::done(std::int64_t time_ns, const Message& message, const DeliveryReport& report,
                        std::int64_t offset, std::optional<std::uint32_t> node) {
    Producer& producer = producers_[message.producer];
    producer.bounds.on_delivery(message.sequence, report);
    seen_.push_back(Seen{
        Kind::done, message.producer, message.partition, time_ns, reports::unless_negative(offset),
        recorder_.message(message.producer + 1, message.sequence), message.sequence});
    if (node && producer.acks == reports::Acks::one) {
        on_acks1_ack(time_ns, message.partition, *node);
    }
}

/// An isolated leader keeps acknowledging acks=1 messages until it notices its successor, and those
/// are legally lost (scenario t05-leader-change-uncommitted). Clients cannot see it step down, so a
/// leader change is recorded after its last acknowledgement.
void Observations::on_acks1_ack(std::int64_t time_ns, std::uint32_t partition, std::uint32_t node) {
    Leadership& leadership = leaderships_[partition];
    if (node == leadership.node) {
        return;
    }
    if (auto const earlier = leadership.deposed.find(node); earlier != leadership.deposed.end()) {
        seen_[earlier->second].kind = Kind::withdrawn;
    }
    leadership.deposed[node] = seen_.size();
    seen_.push_back(Seen{Kind::leader, node, partition, time_ns});
}

void Observations::counted(std::uint32_t producer, const ProducerStatistics& statistics) {
    producers_[producer].bounds.on_statistics(statistics);
}

void Observations::read(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition,
                        std::int64_t offset, const broker::ByteSpan* value) {
    if (value != nullptr && earlier_.wrote(*value)) {
        return;
    }
    seen_.push_back(Seen{value == nullptr ? Kind::corrupt : Kind::read, client, partition, time_ns,
                         offset,
                         value == nullptr ? reports::no_value : recorder_.value_read(*value)});
}

void Observations::sought(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition) {
    seen_.push_back(Seen{Kind::sought, client, partition, time_ns});
}

void Observations::happened(const LiveEvent& event) {
    switch (event.kind) {
        case LiveEvent::Kind::leader:
            on_leader(event);
            return;
        case LiveEvent::Kind::crash:
            on_crash(event);
            return;
        case LiveEvent::Kind::restart:
            seen_.push_back(Seen{Kind::restart, event.node, 0, event.time_ns});
            return;
    }
}

Observations::Place Observations::reserve(std::int64_t time_ns) {
    defer([](reports::History&) {});
    return {time_ns, deferred_.size() - 1};
}

void Observations::of_group(Place place, reports::ProcessId process, const reports::GroupOp& op) {
    deferred_[place.index] = [place, process, copy = op, keys = copy_of(op.keys),
                              offsets = copy_of(op.offsets),
                              records = copy_of(op.records)](reports::History& history) mutable {
        copy.keys = keys;
        copy.offsets = offsets;
        copy.records = records;
        history.group_op(place.time_ns, process, copy);
    };
}

void Observations::polled(std::int64_t time_ns, reports::ProcessId process,
                          const reports::PollPart& part) {
    defer([time_ns, process, copy = part, records = copy_of(part.records),
           corrupt = copy_of(part.corrupt)](reports::History& history) mutable {
        copy.records = records;
        copy.corrupt = corrupt;
        history.poll_done(time_ns, process, OpType::ok, {&copy, 1});
    });
}

void Observations::defer(std::function<void(reports::History&)> write) {
    seen_.push_back(
        Seen{.kind = Kind::deferred, .sequence = static_cast<std::uint32_t>(deferred_.size())});
    deferred_.push_back(std::move(write));
}

void Observations::on_leader(const LiveEvent& event) {
    Leadership& leadership = leaderships_[event.partition];
    if (event.node == leadership.node && event.is_only_replica && leadership.is_only_replica) {
        return;  // no other broker can have led in between
    }
    if (auto const early = leadership.deposed.find(event.node); early != leadership.deposed.end()) {
        // Withdraw the assumed step-down: this broker acknowledged as the new leader before the
        // metadata named it.
        seen_[early->second].kind = Kind::withdrawn;
    }
    leadership = {event.node, event.is_only_replica, {}};
    seen_.push_back(Seen{Kind::leader, event.node, event.partition, event.time_ns});
}

void Observations::on_crash(const LiveEvent& event) {
    seen_.push_back(Seen{Kind::crash, event.node, 0, event.time_ns});
    // Record a leader change for each replicated partition that the crashed broker led: metadata
    // may never show a successor that leads only briefly.
    for (const auto& [partition, leadership] : leaderships_) {
        if (leadership.node == event.node && !leadership.is_only_replica) {
            seen_.push_back(Seen{Kind::leader, event.node, partition, event.time_ns});
        }
    }
}

bool Observations::is_current() const {
    return std::ranges::all_of(producers_,
                               [](const Producer& one) { return one.bounds.is_current(); });
}

void Observations::check_totals(std::uint64_t run_id, const FinalLogs& logs,
                                Violations& violations) const {
    std::vector<std::uint64_t> stored(producers_.size());
    for (const auto& [partition, log] : logs) {
        for (const FinalLog::Record& record : log.records) {
            if (record.message.run == run_id && record.message.client - 1 < stored.size()) {
                ++stored[record.message.client - 1];
            }
        }
    }
    for (std::size_t i = 0; i < stored.size(); ++i) {
        if (std::uint64_t const sent = producers_[i].bounds.transmissions_max(); stored[i] > sent) {
            violations.add("B4", 0, [&] {
                return fmt::format(
                    "the logs hold {} records of producer p{}, which transmitted only {} with all "
                    "retries: the cluster has made at least {} of the duplicates",
                    stored[i], i + 1, sent, stored[i] - sent);
            });
        }
    }
}

reports::SendFields Observations::fields_of(const Seen& sent) const {
    const Producer& producer = producers_[sent.client];
    reports::SendFields fields;
    fields.acks = producer.acks;
    fields.idempotent = producer.idempotent ? reports::Choice::yes : reports::Choice::no;
    fields.max_copies = producer.idempotent ? producer.bounds.epochs_max(sent.sequence)
                                            : producer.bounds.attempts_max(sent.sequence);
    // A message keeps its place in its producer's order unless it was given up or renumbered.
    if (producer.idempotent && fields.max_copies == 1 &&
        producer.bounds.outcome(sent.sequence) == OpType::ok) {
        fields.sequence = sent.sequence;
    }
    return fields;
}

void Observations::record(const Seen& seen) const {
    reports::History& history = recorder_.history();
    reports::KeyId const key =
        seen.kind == Kind::crash || seen.kind == Kind::restart ? 0 : recorder_.key(seen.partition);
    switch (seen.kind) {
        case Kind::sent:
        case Kind::done: {
            reports::SendMop const mop{key, seen.value, seen.offset};
            if (seen.kind == Kind::sent) {
                history.send_invoke(seen.time_ns, recorder_.process(seen.client), {&mop, 1},
                                    fields_of(seen));
            } else {
                history.send_done(seen.time_ns, recorder_.process(seen.client),
                                  producers_[seen.client].bounds.outcome(seen.sequence), {&mop, 1});
            }
            return;
        }
        case Kind::read:
        case Kind::corrupt: {
            reports::Record const record{seen.offset, seen.value};
            reports::PollPart part{key};
            if (seen.kind == Kind::read) {
                part.records = {&record, 1};
            } else {
                part.corrupt = {&seen.offset, 1};
            }
            history.poll_done(seen.time_ns, recorder_.poller(seen.client, seen.partition),
                              OpType::ok, {&part, 1});
            return;
        }
        case Kind::sought:
            history.assign(seen.time_ns, recorder_.poller(seen.client, seen.partition), OpType::ok,
                           {&key, 1}, reports::Choice::yes);
            return;
        case Kind::crash:
            history.crash(seen.time_ns, seen.client, reports::Disk::kept);
            return;
        case Kind::restart:
            history.restart(seen.time_ns, seen.client, reports::Disk::kept);
            return;
        case Kind::leader:
            history.leader(seen.time_ns, key, seen.client, reports::absent);
            return;
        case Kind::deferred:
            deferred_[seen.sequence](history);
            return;
        case Kind::withdrawn:
            return;
    }
}

void Observations::record() {
    for (const Seen& seen : seen_) {
        record(seen);
    }
    seen_.clear();
    deferred_.clear();
}

}  // namespace brokersim
