// Runs one step of a node, and applies its effects.
//
// The order matters. First the invariants see what the step changed. Then its messages leave and
// its answers reach the network. Then faults and workload steps that wait for one of its events are
// notified, and the timer for the node's next deadline is set.
#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/engine/check_tripped.h"
#include "sim/observer.h"
#include "sim/world/cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// The MessageWord bit by which faults select this kind of datagram; 0 if there is none.
std::uint32_t word_of(ByteSpan datagram) {
    using broker::raft::MessageKind;
    if (datagram.size() <= broker::datagram_header_bytes) {
        return 0;
    }
    auto const kind = std::to_integer<std::uint8_t>(datagram[broker::datagram_header_bytes]);
    switch (static_cast<MessageKind>(kind)) {
        case MessageKind::pre_vote:
        case MessageKind::pre_vote_reply:
        case MessageKind::vote:
        case MessageKind::vote_reply:
        case MessageKind::timeout_now:
            return bit_of(MessageWord::votes);
        case MessageKind::append:
            return bit_of(MessageWord::appends);
        case MessageKind::append_reply:
            return bit_of(MessageWord::append_replies);
        case MessageKind::heartbeat:
        case MessageKind::heartbeat_reply:
            return bit_of(MessageWord::heartbeats);
        case MessageKind::snapshot:
        case MessageKind::snapshot_reply:
            return bit_of(MessageWord::snapshot_chunks);
    }
    return 0;
}

/// Whether the fact is one that every batch causes. Such facts affect neither leaders nor topics.
constexpr auto is_routine = [](const broker::Fact& fact) {
    using enum broker::FactKind;
    return fact.kind == accepted || fact.kind == appended || fact.kind == committed ||
           fact.kind == fate;
};

/// The log that a replica begins to serve has done without its lost files.
void unlink_lost_logs(Host& host) {
    for (const broker::Fact& fact : host.node()->facts()) {
        if (fact.kind == broker::FactKind::serving && host.disk->faults().damage.any()) {
            host.disk->files().unlink_lost(fmt::format("p{}-", fact.partition.value()));
        }
    }
}

}  // namespace

void Cluster::step(Host& host, const broker::Event& event) {
    if (host.node()->over()) {
        // The node has exited and awaits its cleanup. A fault that its exit triggered can still
        // send it an event.
        return;
    }
    std::uint64_t const submitted = host.disk->operations().submitted();
    begin_step(host, oracle_.now(), oracle_.faults);
    broker::Instant const clock = host.clock.at(oracle_.now());
    broker::NodeState const began_in = host.node()->state();
    host.process.event = &event;
    try {
        // The rules judge the event as the node got it.
        host.process.event = &host.process.server->step(clock, event);
    } catch (const CheckTripped& tripped) {
        trace_probes(host);
        bool const excused = oracle_.excuses(host, tripped.failure);
        if (const broker::CheckFailure& failure = tripped.failure; oracle_.trace.is_read()) {
            oracle_.trace.report(fmt::format("n{} CHECK {}", host.number, failure.condition),
                                 fmt::format("{}:{}", failure.file, failure.line));
        }
        end_tripped(host, excused);
        host.process.event = nullptr;
        return;
    }
    if (!probe_hits_.empty()) [[unlikely]] {
        trace_probes(host);
    }
    if (host.limits.memory.any()) {
        credit_memory(host);
    }
    if (host.node()->facts().empty() || oracle_.on_facts(host, *host.process.event)) {
        after_step(host, {*host.process.event, clock, submitted, began_in});
    } else {
        end_tripped(host, false);
    }
    host.process.event = nullptr;
}

void Cluster::credit_memory(Host& host) {
    std::uint64_t const waits = host.node()->probes().count(broker::Probe::memory_waited);
    if (waits > host.process.memory_waits) {
        host.process.memory_waits = waits;
        oracle_.faults.mark_effective(host.limits.memory.strongest()->element);
    }
}

[[gnu::always_inline]] inline void Cluster::after_step(Host& host, const StepDone& done) {
    const broker::Node& node = *host.node();
    std::uint32_t const incarnation = host.incarnation;
    if (!node.facts().empty()) {
        trace_facts(host);
        if (!host.process.recovered) [[unlikely]] {
            unlink_lost_logs(host);
        }
    }
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_step(host.number, incarnation, node);
    }
    bool const damage_met =
        host.disk->faults().damage.bad_reads() > host.process.trouble_before.damage;
    const ProcessTimers::Timer& timer = host.running.timers.next();
    if (oracle_.enabled()) {
        BrokerStep const step{done.event, done.clock, damage_met, done.began_in,
                              timer.is_late ? timer.deadline : Time::never()};
        for (PartitionId const replaced : oracle_.stream().on_step(host.number, node, step)) {
            oracle_.declare_loss(replaced);
        }
    }
    bool const has_news = !std::ranges::all_of(node.facts(), is_routine);
    if (has_news) [[unlikely]] {
        lives.on_step(host);
        record_leaders(host);
    }
    bool const has_effects =
        !host.network.effects.empty() || host.disk->operations().submitted() != done.submitted;
    host.activity.steps_with_effects += has_effects ? 1U : 0U;
    if (has_effects && host.running.planned_crash) {
        crash_inside(host, done.submitted);
        return;
    }
    if (!host.network.effects.empty()) {
        release_effects(host);
    }
    if (!node.over()) {
        oracle_.publish(StepEnded{{host.number, node, done.clock.monotonic}, done.event});
    }
    if (has_news) [[unlikely]] {
        for (const broker::Fact& fact : node.facts()) {
            if (fact.kind == broker::FactKind::deleted) {
                oracle_.publish(ReplicaDeleted{host.number, incarnation, fact.partition});
            } else if (fact.kind == broker::FactKind::serving && oracle_.enabled()) {
                oracle_.check_listed(host, fact.partition);
            }
        }
    }
    if (!host.process.recovered && node.serving()) {
        note_recovered(host);
    }
    if (oracle_.faults.active()) {
        triggers.on_step(host, oracle_.now());
        if (oracle_.faults.looks()) {
            oracle_.faults.look(host.index());
        }
    }
    if (!host.up() || host.incarnation != incarnation) {
        return;  // a fault that waited for this step has just killed the process
    }
    if (node.over()) {
        end(host);
        return;
    }
    arm_timer(host, oracle_.scheduler);
}

inline void Cluster::trace_facts(const Host& host) const {
    for (const broker::Fact& fact : host.node()->facts()) {
        if (fact.kind == broker::FactKind::fate) {
            // Skip the outcome of a produce attempt: the response carries it, and enters the trace
            // hash when it is sent.
            continue;
        }
        oracle_.trace.fold((static_cast<std::uint64_t>(fact.kind) << 48U) ^
                           (fact.index.value() << 8U) ^ fact.term.value());
        if (oracle_.trace.is_read()) [[unlikely]] {
            trace_fact(host, fact);
        }
    }
}

void Cluster::record_leaders(const Host& host) {
    for (const broker::Fact& fact : host.node()->facts()) {
        if (fact.kind == broker::FactKind::became_leader ||
            fact.kind == broker::FactKind::stepped_down) {
            oracle_.declare_leader(fact.partition, host.number, fact.term);
        }
        if (fact.kind == broker::FactKind::became_leader) {
            oracle_.faults.on_leader(host.index(), fact.partition.value());
        }
    }
}

void Cluster::crash_inside(Host& host, std::uint64_t submitted) {
    cut_step(host, host.network.effects, submitted, oracle_.trace);
    release_effects(host);
    PlannedCrash const planned = *host.running.planned_crash;
    if (crash(host.index(), planned.kind, planned.shape)) {
        oracle_.faults.mark_effective(planned.element);
    }
}

void Cluster::note_recovered(Host& host) {
    host.process.recovered = true;
    host.disk->files().unlink_lost();
    oracle_.losses().recovered(host.number);
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (oracle_.losses().take_unsynced_cut(host.number, info.id)) {
            oracle_.declare_loss(info.id);
        }
    }
    oracle_.faults.tell("node_recovered", host.index());
}

// ---------------------------------------------------------------------------------------------
// Effects

void Cluster::release_effects(Host& host) {
    // Moved out first, so that effects that are added meanwhile are not lost.
    std::vector<Effect> effects;
    effects.swap(host.network.effects);
    for (Effect& effect : effects) {
        switch (effect.kind) {
            case Effect::Kind::datagram:
                send_datagram(host, effect);
                break;
            case Effect::Kind::response:
                respond(host, effect);
                break;
            case Effect::Kind::close:
                close(host, effect.to);
                break;
            case Effect::Kind::read:
            case Effect::Kind::read_not:
                set_reading(effect.to, effect.kind == Effect::Kind::read);
                break;
            case Effect::Kind::await_room:
                await_room(host, effect.to);
                break;
        }
    }
    // Check the answered connections only after a complete step; a planned crash cuts the step
    // short.
    if (!host.running.planned_crash) {
        for (const Effect& effect : effects) {
            if (effect.kind == Effect::Kind::response &&
                oracle_.network.connections().at(effect.to).reaches(host.incarnation)) {
                oracle_.publish(ConnectionServed{oracle_.network.connections().at(effect.to)});
            }
        }
    }
    effects.clear();
    if (host.network.effects.empty()) {
        host.network.effects.swap(effects);  // reuse the vector's capacity in the next step
    }
}

[[gnu::always_inline]] inline void Cluster::send_datagram(const Host& host, Effect& effect) {
    constexpr std::size_t traced_bytes = 64;
    if (oracle_.enabled()) {
        oracle_.stream().on_datagram(host.number, effect.bytes);
    }
    oracle_.trace.fold(broker::hash_bytes(
        ByteSpan{effect.bytes}.first(std::min(effect.bytes.size(), traced_bytes))));
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_datagram_sent(host.number, effect.to + 1, effect.bytes);
    }
    oracle_.trace.line([&] {
        return fmt::format("to n{}: {}", effect.to + 1, text_of(host.index(), effect.bytes));
    });
    std::uint32_t const word = word_of(effect.bytes);
    oracle_.network.datagrams().send(host.index(), effect.to, std::move(effect.bytes), word,
                                     host.incarnation);
}

inline void Cluster::respond(Host& host, Effect& effect) {
    Connection& connection = oracle_.network.connections().at(effect.to);
    if (!oracle_.awaits_response(host, connection)) {
        send_response(host, effect, RequestTag{}, {});
        return;
    }
    RequestTag tag = std::move(connection.expected.front());
    connection.expected.pop_front();
    connection.arrived -= std::min<std::size_t>(connection.arrived, 1);
    ByteSpan const payload = ByteSpan{effect.bytes}.subspan(frame_prefix_bytes);
    if (oracle_.trace.observer() != nullptr) {
        oracle_.trace.observer()->on_answer_sent(host.number, host.incarnation, effect.to, tag,
                                                 payload);
    }
    send_response(host, effect, tag, oracle_.on_response(host, effect.to, tag, payload));
}

void Cluster::send_response(Host& host, Effect& effect, const RequestTag& tag,
                            const Oracle::Answer& answer) {
    oracle_.trace.fold(broker::hash_bytes(effect.bytes));
    host.activity.bytes_to_clients += effect.bytes.size();
    if (!oracle_.network.connections().respond(effect.to, std::move(effect.bytes), answer.epoch,
                                               tag, answer.stored)) {
        oracle_.faults.tell("response_lost", host.index());
    }
    if (!std::exchange(host.process.replied, true) && host.incarnation > 1) {
        oracle_.faults.tell("first_reply_after_restart", host.index());
    }
}

void Cluster::close(const Host& host, std::uint32_t id) {
    Connection& connection = oracle_.network.connections().at(id);
    oracle_.publish(ConnectionClosing{host.at(oracle_.now()), id, connection});
    connection.known_to_broker = false;
    oracle_.network.connections().close_by_broker(id);
}

void Cluster::set_reading(std::uint32_t connection, bool reads) const {
    oracle_.network.connections().at(connection).read = reads;
    schedule_unread(connection);
}

void Cluster::await_room(const Host& host, std::uint32_t id) {
    constexpr Duration wait{1'000'000};
    if (std::optional<Strengths::Strength> const limit = host.limits.memory.strongest()) {
        oracle_.faults.mark_effective(limit->element);
    }
    if (!std::exchange(oracle_.network.connections().at(id).scheduled.room, true)) {
        oracle_.scheduler.push(oracle_.now() + wait, Work{WorkKind::room, id, host.incarnation, 0});
    }
}

void Cluster::schedule_unread(std::uint32_t id) const {
    Connection& connection = oracle_.network.connections().at(id);
    bool const waits = !connection.unread.empty() || connection.close_unread;
    if (connection.read && waits && !connection.scheduled.unread) {
        connection.scheduled.unread = true;
        oracle_.scheduler.push_in_order(oracle_.now(),
                                        Work{WorkKind::unread, id, connection.incarnation, 0});
    }
}

}  // namespace brokersim
