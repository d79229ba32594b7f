// One iteration of a live run: plays the work that is due, then polls processes and clients.
#include "sim/live/live_loop.h"

#include "sim/live/live_error.h"

#include <fmt/core.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace brokersim {
namespace {

constexpr Duration turn_max{2'000'000};  // the polling interval for clients and processes

bool is_next_message(const Work& work) {
    return work.kind == WorkKind::phase && work.target == Workload::step_produces;
}

}  // namespace

LiveLoop::LiveLoop(const LiveRound& round, LiveParts& parts) : round_{round}, parts_{parts} {
    parts_.stage.brokers->during_commands([this] { turn_during_command(); });
}

LiveLoop::~LiveLoop() {
    parts_.stage.brokers->during_commands({});
}

void LiveLoop::watch_leaders() {
    leaders_.emplace(parts_.topics, parts_.stage.watch_addresses, parts_.stage.ids);
}

void LiveLoop::watch_for_vanishing() {
    if (leaders_ && !parts_.stage.each_address.empty()) {
        vanishing_.emplace(parts_.topics, *leaders_, parts_.stage.each_address);
    }
}

void LiveLoop::stop_watching() {
    vanishing_.reset();
    leaders_.reset();
}

void LiveLoop::wait_to_send() {
    while (parts_.scheduler.now() < parts_.stage.limit.next()) {
        turn();
    }
    parts_.stage.limit.count(real_time());
}

Time LiveLoop::real_time() const {
    using std::chrono::duration_cast, std::chrono::nanoseconds;
    return Time{duration_cast<nanoseconds>(Clock::now() - began_).count()};
}

void LiveLoop::turn() {
    play_until(real_time());
    parts_.processes.look();
    poll_clients();
    rest();
}

void LiveLoop::turn_during_command() {
    Time const now = real_time();
    // Postpone the schedule by the elapsed time plus a nanosecond, so that none of it is due now.
    Duration const passed = now - parts_.scheduler.now() + Duration{1};
    in_commands_ = in_commands_ + passed;
    parts_.scheduler.postpone(passed, [](const Work& work) { return !is_next_message(work); });
    parts_.faults.postpone(passed);
    parts_.workload.postpone(passed);
    while (parts_.scheduler.next_time() <= now) {
        Work const work = parts_.scheduler.pop();
        if (is_next_message(work)) {
            play_step(work);
        } else {  // defer other work, which the last message of a workload step has just triggered
            parts_.scheduler.push(now + Duration{1}, work);
        }
    }
    play_until(now);
    poll_clients();
    std::this_thread::sleep_for(std::chrono::nanoseconds{turn_max.nanoseconds()});
}

void LiveLoop::play_until(Time now) {
    if (round_.interrupted()) {
        throw LiveError{ExitCode::interrupted, "interrupted"};
    }
    while (parts_.scheduler.next_time() <= now) {
        Work const work = parts_.scheduler.pop();
        parts_.trace.event(0, parts_.scheduler.now(), 0);  // sets the timestamp of the next lines
        if (work.kind == WorkKind::fault_fire || work.kind == WorkKind::fault_end) {
            play_fault(work);
        } else if (work.kind == WorkKind::node_start) {
            parts_.processes.start(work.target);
        } else {
            play_step(work);
        }
    }
    parts_.scheduler.pass_to(now);
    parts_.trace.event(0, parts_.scheduler.now(), 0);
}

void LiveLoop::play_fault(const Work& work) {
    const ElementState& state = parts_.faults.elements()[work.target];
    bool const was_active = state.active;
    bool const was_scheduled = state.fate == ElementFate::scheduled;
    if (work.kind == WorkKind::fault_fire) {
        parts_.faults.on_fire(work.target);
    } else {
        parts_.faults.on_end(work.target);
    }
    bool const begins =
        was_scheduled && (state.fate == ElementFate::fired || state.fate == ElementFate::effective);
    if (begins || (was_active && state.done)) {
        parts_.trace.line([&] {
            return fmt::format("fault {} ({}) {}", state.element.id, name_of(state.element.kind),
                               begins ? "begins" : "ends");
        });
    }
}

void LiveLoop::play_step(const Work& work) {
    SendLimit& limit = parts_.stage.limit;
    if (parts_.scheduler.now() < limit.next()) {
        parts_.scheduler.push(limit.next(), work);
        return;
    }
    if (is_next_message(work)) {
        parts_.workload.produce_next(work.payload);
    } else {
        parts_.workload.start_step(work.payload);  // sends the workload step's first message
    }
    limit.count(real_time());
}

void LiveLoop::poll_clients() {
    if (leaders_) {
        parts_.cluster.look(*leaders_);
    }
    if (vanishing_) {
        parts_.cluster.look(*vanishing_);
    }
    if (parts_.stage.proxies == nullptr) {
        note_paused_replicas();
    }
    parts_.clients.work();
    parts_.groups.look();
    parts_.members.work();
    parts_.group_admin.work();
    for (std::uint32_t const element : parts_.network.links().take_effective()) {
        parts_.faults.mark_effective(element);
    }
    for (const LiveEvent& event : std::exchange(parts_.events, {})) {
        parts_.observations.happened(event);
    }
}

// On a cluster without proxies, marks a pause as effective if a message to a partition of the
// paused broker is unanswered. The bytes that reach a broker cannot be seen there, but a message
// goes to all replicas of its partition.
void LiveLoop::note_paused_replicas() {
    auto const is_paused = [](const LiveHost& host) { return !host.pauses.empty(); };
    if (std::ranges::none_of(parts_.hosts, is_paused)) {
        return;
    }
    for (std::uint32_t partition = 0; partition < parts_.cluster.partitions(); ++partition) {
        if (parts_.clients.awaits(partition)) {
            for (std::uint32_t const replica : parts_.cluster.voters_of(partition)) {
                parts_.machines.on_arrival(replica);
            }
        }
    }
}

void LiveLoop::rest() {
    Duration const free = std::min(parts_.scheduler.next_time() - parts_.scheduler.now(), turn_max);
    if (parts_.stage.proxies != nullptr) {
        parts_.stage.proxies->work(free);
    } else {
        std::this_thread::sleep_for(std::chrono::nanoseconds{free.nanoseconds()});
    }
}

}  // namespace brokersim
