// Takes one event after the other from the scheduler, and changes the phases.
#include "sim/kernel/event_loop.h"

#include "sim/engine/check_tripped.h"
#include "sim/engine/work_text.h"
#include "sim/kernel/machines.h"
#include "sim/observer.h"
#include "sim/rules/violation.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::uint64_t review_every = 32;  // events

/// occasion_of() as a table by WorkKind. A switch would cost each event a mispredicted branch.
constexpr auto occasions = [] {
    std::array<const char*, work_kinds> all{};
    for (std::size_t kind = 0; kind < all.size(); ++kind) {
        all[kind] = occasion_of(static_cast<WorkKind>(kind));
    }
    return all;
}();

}  // namespace

EventLoop::EventLoop(const RunConfig& drawn, std::uint32_t clients, Trace& to, const Branch& branch,
                     RunWatch* watch)
    : PhasedRun{drawn, clients, to}, switches_{config.reseeds, branch}, watch_{watch} {
    if (config.queue_capacity > 0) {
        network.datagrams().limit_queues(config.queue_capacity);
    }
}

EventLoop::End EventLoop::run() {
    TripOnCheck const installed;
    schedule(Phase::run, config.warm_up);
    driven_.emplace(begin());
    connect(driven_->reach, driven_->history);
    is_watched_ = conditions != nullptr || trace.observer() != nullptr;
    if (trace.observer() != nullptr) {
        trace.observer()->on_machines(driven_->machines);
    }
    while (phase != Phase::done) {
        if (watch_ != nullptr) {
            const Violations& violations = driven_->violations;
            if (!violations.empty() && violations.list().front().event == scheduler.events()) {
                watch_->on_first_violation(violations.list().front().id);
            }
            if (watch_->ends_run()) {
                end(End::by_watch);
                break;
            }
        }
        if (scheduler.empty()) {
            end(End::livelock);
        } else if (scheduler.events() >= next_review_) {
            review();
        }
        if (phase != Phase::done) {
            next_event();
        }
    }
    if (watch_ != nullptr) {
        watch_->on_end();
    }
    trace.finish();
    return end_;
}

void EventLoop::review() {
    std::uint64_t const events = scheduler.events();
    auto const reseed = [this](std::uint64_t seed) {
        scheduler.reseed_ties(seed);
        network.reseed_latencies(seed);
    };
    if (events >= config.max_events) {
        return end(End::cut_off);
    }
    if (events % review_every == 0) {
        if (!makes_progress()) {
            return end(End::livelock);
        }
        while (std::optional<std::uint64_t> const seed = switches_.take_reseed(scheduler.now())) {
            reseed(*seed);
        }
    }
    if (std::optional<Branch> const branch = switches_.take_branch(events)) {
        reseed(branch->seed);
        faults.withdraw_random(branch->withdrawn);
    }
    next_review_ = std::min({events - events % review_every + review_every, config.max_events,
                             switches_.branch_event()});
}

[[gnu::always_inline]] inline void EventLoop::next_event() {
    Work const work = scheduler.pop();
    Time const now = scheduler.now();
    trace.event(scheduler.events(), now,
                (static_cast<std::uint64_t>(work.kind) << 56U) |
                    (static_cast<std::uint64_t>(work.target) << 32U) | work.incarnation);
    driven_->violations.at(scheduler.events(), now, occasions[static_cast<std::size_t>(work.kind)]);
    if (watch_ != nullptr) {
        watch_->on_event(scheduler.events(), now, work);
    }
    if (trace.observer() != nullptr) {
        trace.observer()->on_event(scheduler.events(), now, work);
    }
    before_event();
    driven_->machines.count(work);
    if (work.kind < WorkKind::fault_fire) {
        driven_->machines.handle(work);
    } else if (work.kind == WorkKind::phase && work.target == 0) {
        on_phase_event();
    } else {
        harness_events_ += work.kind == WorkKind::phase ? 0U : 1U;
        play_script(work);
    }
    credit_links();
    after_event();
    if (is_watched_) {
        if (conditions != nullptr) {
            conditions->look(scheduler.events());
        }
        if (trace.observer() != nullptr) {
            trace.observer()->after_event();
        }
    }
}

void EventLoop::on_phase_event() {
    if (phase == Phase::warm_up) {
        end_warm_up();
        schedule(Phase::settle, config.virtual_time);
        enter(Phase::run);
        begin_run();
        return;
    }
    if (phase == Phase::run) {
        enter(Phase::settle);
        heal();
    }
    if (std::optional<Duration> const after = advance()) {
        ++harness_events_;
        schedule(phase, *after);
    } else {
        end(End::complete);
    }
}

void EventLoop::schedule(Phase awaited, Duration after) {
    scheduler.push(scheduler.now() + after,
                   Work{WorkKind::phase, 0, 0, static_cast<std::uint32_t>(awaited)});
}

void EventLoop::end(End how) {
    if (phase != Phase::done) {
        end_ = how;
        finish(how, std::exchange(phase, Phase::done));
        enter(Phase::done);
    }
}

}  // namespace brokersim
