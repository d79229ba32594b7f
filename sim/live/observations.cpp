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

using reports::History;
using reports::OpType;

void Observations::add_producer(const ProducerConfig& config) {
    constexpr std::array words = {reports::Acks::zero, reports::Acks::one, reports::Acks::all};
    producers_.push_back({words[static_cast<std::size_t>(config.acks)], config.idempotent,
                          config.transaction_records > 0, ResendBounds{config.retry_backoff}});
}

void Observations::sent(std::int64_t time_ns, const Message& message) {
    producers_[message.producer].bounds.on_send();
    reports::SendMop const mop{recorder_.key(message.partition),
                               recorder_.message(message.producer + 1, message.sequence)};
    writes_.emplace_back([=, this](History& history) {
        history.send_invoke(time_ns, recorder_.process(message.producer), {&mop, 1},
                            fields_of(message));
    });
}

void Observations::done(std::int64_t time_ns, const Message& message, const DeliveryReport& report,
                        std::int64_t offset, std::optional<std::uint32_t> host) {
    catch_up();
    Producer& producer = producers_[message.producer];
    producer.bounds.on_delivery(message.sequence, report);
    reports::SendMop const mop{recorder_.key(message.partition),
                               recorder_.message(message.producer + 1, message.sequence),
                               reports::unless_negative(offset)};
    writes_.emplace_back([=, this](History& history) {
        history.send_done(time_ns, recorder_.process(message.producer),
                          producers_[message.producer].bounds.outcome(message.sequence), {&mop, 1});
    });
    if (host && producer.acks == reports::Acks::one) {
        on_acks1_ack(time_ns, message.partition, *host + 1);
    }
}

void Observations::add_leader(std::int64_t time_ns, std::uint32_t partition, std::uint32_t node) {
    writes_.emplace_back([=, this](History& history) {
        history.leader(time_ns, recorder_.key(partition), node, reports::absent);
    });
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
        writes_[earlier->second] = nullptr;
    }
    leadership.deposed[node] = writes_.size();
    add_leader(time_ns, partition, node);
}

void Observations::counted(std::uint32_t producer, const ProducerStatistics& statistics) {
    producers_[producer].bounds.on_statistics(statistics);
}

void Observations::read(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition,
                        std::int64_t offset, const broker::ByteSpan* value,
                        bool reads_uncommitted) {
    if (value != nullptr && earlier_.wrote(*value)) {
        return;
    }
    catch_up();
    bool const is_corrupt = value == nullptr;
    reports::Record const record{offset,
                                 is_corrupt ? reports::no_value : recorder_.value_read(*value)};
    writes_.emplace_back([=, this](History& history) {
        reports::PollPart const part{.key = recorder_.key(partition),
                                     .records = {&record, is_corrupt ? 0U : 1U},
                                     .corrupt = {&offset, is_corrupt ? 1U : 0U}};
        history.poll_done(time_ns, recorder_.poller(client, partition), OpType::ok, {&part, 1});
        if (reads_uncommitted) {
            history.mark_uncommitted();
        }
    });
}

void Observations::sought(std::int64_t time_ns, std::uint32_t client, std::uint32_t partition) {
    writes_.emplace_back([=, this](History& history) {
        reports::KeyId const key = recorder_.key(partition);
        history.assign(time_ns, recorder_.poller(client, partition), OpType::ok, {&key, 1},
                       reports::Choice::yes);
    });
}

void Observations::take_events() {
    for (const LiveEvent& event : std::exchange(events_, {})) {
        if (event.kind == LiveEvent::Kind::leader) {
            on_leader(event);
        } else if (event.kind == LiveEvent::Kind::crash) {
            on_crash(event);
        } else {
            writes_.emplace_back([event](History& history) {
                history.restart(event.time_ns, event.node, reports::Disk::kept);
            });
        }
    }
}

Observations::Place Observations::reserve(std::int64_t time_ns) {
    writes_.emplace_back();
    return {time_ns, writes_.size() - 1};
}

void Observations::of_group(Place place, reports::ProcessId process, const reports::GroupOp& op) {
    writes_[place.index] = [place, process, copy = op, keys = copy_of(op.keys),
                            offsets = copy_of(op.offsets),
                            records = copy_of(op.records)](History& history) mutable {
        copy.keys = keys;
        copy.offsets = offsets;
        copy.records = records;
        history.group_op(place.time_ns, process, copy);
    };
}

void Observations::polled(std::int64_t time_ns, reports::ProcessId process,
                          const reports::PollPart& part) {
    writes_.emplace_back([time_ns, process, copy = part, records = copy_of(part.records),
                          corrupt = copy_of(part.corrupt)](History& history) mutable {
        copy.records = records;
        copy.corrupt = corrupt;
        history.poll_done(time_ns, process, OpType::ok, {&copy, 1});
    });
}

void Observations::on_leader(const LiveEvent& event) {
    Leadership& leadership = leaderships_[event.partition];
    if (event.node == leadership.node && event.is_only_replica && leadership.is_only_replica) {
        return;  // no other broker can have led in between
    }
    if (auto const early = leadership.deposed.find(event.node); early != leadership.deposed.end()) {
        // Withdraw the assumed step-down: this broker acknowledged as the new leader before the
        // metadata named it.
        writes_[early->second] = nullptr;
    }
    leadership = {event.node, event.is_only_replica, {}};
    add_leader(event.time_ns, event.partition, event.node);
}

void Observations::on_crash(const LiveEvent& event) {
    writes_.emplace_back([event](History& history) {
        history.crash(event.time_ns, event.node, reports::Disk::kept);
    });
    // Record a leader change for each replicated partition that the crashed broker led: metadata
    // may never show a successor that leads only briefly.
    for (const auto& [partition, leadership] : leaderships_) {
        if (leadership.node == event.node && !leadership.is_only_replica) {
            add_leader(event.time_ns, partition, event.node);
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
        if (std::uint64_t const sent = producers_[i].bounds.transmissions_max();
            stored[i] > sent && !producers_[i].is_transactional) {
            violations.add("B4", 0, [&] {
                return fmt::format(
                    "the logs hold {} records of producer p{}, which transmitted only {} with all "
                    "retries: the cluster has made at least {} of the duplicates",
                    stored[i], i + 1, sent, stored[i] - sent);
            });
        }
    }
}

reports::SendFields Observations::fields_of(const Message& sent) const {
    const Producer& producer = producers_[sent.producer];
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

void Observations::record() {
    for (const auto& write : std::exchange(writes_, {})) {
        if (write) {
            write(recorder_.history());
        }
    }
}

}  // namespace brokersim
