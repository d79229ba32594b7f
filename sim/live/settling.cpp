// Waits for brokers, leaders and pending messages, then writes a fresh message to every partition.
#include "sim/live/settling.h"

#include "broker_core/posix/amount.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

using broker::operator""_s;
using broker::posix::duration_text;

// The shorter timeout for the remaining waits, once one wait has timed out.
constexpr Duration last_chance = 10_s;

}  // namespace

std::optional<Stuck> Settling::settle() {
    std::optional<Stuck> const unrecovered = await_recovery();
    give_up();
    Duration const timeout = round_.timeout();
    std::optional<Stuck> const unwritten =
        write_everywhere(unrecovered ? std::min(timeout, last_chance) : timeout);
    give_up();
    return unrecovered ? unrecovered : unwritten;
}

std::optional<Stuck> Settling::await_recovery() {
    Duration delivery;
    for (const ProducerConfig& producer : parts_.config.producers) {
        delivery = std::max(delivery, producer.delivery_timeout);
    }
    Duration const for_producers = round_.timeout() + delivery;
    Duration const for_brokers = round_.recovery_wait.value_or(for_producers);
    auto const have_brokers = [this] {
        parts_.processes.start_all();  // on every poll, since a broker may still have been stopping
        return has_recovered();
    };
    Duration waited = for_brokers;
    if (loop_.wait_for(for_brokers, have_brokers)) {
        waited = for_producers;
        if (loop_.wait_for(for_producers,
                           [&] { return have_brokers() && waiting_producer() == 0; })) {
            return std::nullopt;
        }
    }
    std::string const when = duration_text(waited) + " after the faults";
    if (std::optional<broker::PartitionId> const partition = parts_.cluster.leaderless()) {
        return Stuck{"L1",
                     fmt::format("{} has no leader {}", parts_.topics.label(*partition), when)};
    }
    if (auto const silent = std::ranges::find_if_not(parts_.hosts, &LiveHost::serves);
        silent != parts_.hosts.end()) {
        return Stuck{"L1", fmt::format("n{} accepts no clients {}",
                                       silent - parts_.hosts.begin() + 1, when)};
    }
    return Stuck{"L4", fmt::format("producer p{} still has unanswered messages {}",
                                   waiting_producer(), when)};
}

/// Sends a fresh acks=all message to each partition, and sends another one if it is refused.
std::optional<Stuck> Settling::write_everywhere(Duration timeout) {
    LiveProducer& settler = parts_.clients.settler();
    auto const is_done = [&](const broker::PartitionInfo& info) {
        return is_settled(info.id.value()) || parts_.cluster.has_vanished(info.id.value());
    };
    auto const are_done = [&] { return std::ranges::all_of(parts_.topics.partitions(), is_done); };
    for (Duration waited; waited < timeout; waited = waited + 1_s) {
        for (const broker::PartitionInfo& info : parts_.topics.partitions()) {
            if (!is_done(info) && !settler.awaits(info.id.value())) {
                loop_.wait_to_send();
                settler.send(info.id.value());
            }
        }
        if (loop_.wait_for(1_s, are_done)) {
            return std::nullopt;
        }
    }
    return Stuck{"L2",
                 "a fresh acks=all message was not acknowledged within " + duration_text(timeout)};
}

std::optional<Stuck> Settling::await_groups(const FinalLogs& logs) {
    // A rebalance may wait for a dead member's session, and then for the rebalance timeout.
    Duration rebalance;
    for (const MemberConfig& member : parts_.config.members) {
        rebalance = std::max(rebalance, member.session_timeout + member.max_poll_interval);
    }
    Duration const timeout = round_.timeout() + rebalance;
    if (loop_.wait_for(timeout, [&] { return parts_.members.why_behind(logs).empty(); })) {
        return std::nullopt;
    }
    return Stuck{"G4", fmt::format("{} after the final read, {}", duration_text(timeout),
                                   parts_.members.why_behind(logs))};
}

void Settling::end_members() {
    parts_.members.dismiss();
    loop_.wait_for(last_chance, [this] {
        return !parts_.members.has_processes() && !parts_.group_admin.is_busy();
    });
    parts_.members.end();
}

void Settling::give_up() {
    loop_.wait_for(last_chance, [this] {
        parts_.clients.give_up();
        return !parts_.clients.has_unanswered();
    });
}

bool Settling::is_settled(std::uint32_t partition) const {
    return parts_.clients.settler().has_stored(partition) || lacks_voters(partition);
}

bool Settling::has_recovered() const {
    return parts_.cluster.all_serve() && !parts_.cluster.leaderless();
}

std::uint32_t Settling::waiting_producer() const {
    for (std::uint32_t partition = 0; partition < parts_.cluster.partitions(); ++partition) {
        if (!parts_.cluster.has_vanished(partition) && parts_.clients.awaits(partition)) {
            return parts_.clients.first_awaiting(partition);
        }
    }
    return 0;
}

/// Whether the partition has too few voters left for its leader to accept acks=all.
bool Settling::lacks_voters(std::uint32_t partition) const {
    std::optional<PartitionView> const view = parts_.cluster.partition_view(partition);
    return view && view->members.voters.size() <
                       parts_.topics.topic_of(broker::PartitionId{partition}).min_insync_replicas;
}

}  // namespace brokersim
