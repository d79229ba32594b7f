// Takes one event after the other from the scheduler, and changes the phases.
#include "sim/kernel/event_loop.h"

#include "faults/engine/fault_engine.h"
#include "sim/engine/check_tripped.h"
#include "sim/engine/work_text.h"
#include "sim/kernel/machines.h"
#include "sim/kernel/workload.h"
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

EventLoop::EventLoop(const RunConfig& config, std::uint32_t clients, Trace& trace,
                     const Branch& branch, RunWatch* watch)
    : config_{config},
      trace_{trace},
      scheduler_{config.seed},
      network_{config.seed,    config.brokers,        clients,
               config.latency, config.client_latency, scheduler_},
      switches_{config.reseeds, branch},
      watch_{watch} {
    if (config.queue_capacity > 0) {
        network_.datagrams().limit_queues(config.queue_capacity);
    }
}

EventLoop::End EventLoop::run() {
    TripOnCheck const installed;
    for (const NodeStart& start : config_.starts) {
        scheduler_.push(Time{} + start.at, Work{WorkKind::node_start, start.broker - 1, 0, 0});
    }
    schedule(Phase::run, config_.warm_up);
    driven_.emplace(begin());
    while (phase_ != Phase::done) {
        if (watch_ != nullptr) {
            const Violations& violations = driven_->violations;
            if (!violations.empty() && violations.list().front().event == scheduler_.events()) {
                watch_->on_first_violation(violations.list().front().id);
            }
            if (watch_->ends_run()) {
                end(End::by_watch);
                break;
            }
        }
        if (scheduler_.empty()) {
            end(End::livelock);
        } else if (scheduler_.events() >= next_review_) {
            review();
        }
        if (phase_ != Phase::done) {
            next_event();
        }
    }
    if (watch_ != nullptr) {
        watch_->on_end();
    }
    trace_.finish();
    return end_;
}

void EventLoop::review() {
    std::uint64_t const events = scheduler_.events();
    auto const reseed = [this](std::uint64_t seed) {
        scheduler_.reseed_ties(seed);
        network_.reseed_latencies(seed);
    };
    if (events >= config_.max_events) {
        return end(End::cut_off);
    }
    if (events % review_every == 0) {
        if (!makes_progress()) {
            return end(End::livelock);
        }
        while (std::optional<std::uint64_t> const seed = switches_.take_reseed(scheduler_.now())) {
            reseed(*seed);
        }
    }
    if (std::optional<Branch> const branch = switches_.take_branch(events)) {
        reseed(branch->seed);
        driven_->faults.withdraw_random(branch->withdrawn);
    }
    next_review_ = std::min({events - events % review_every + review_every, config_.max_events,
                             switches_.branch_event()});
}

[[gnu::always_inline]] inline void EventLoop::next_event() {
    Work const work = scheduler_.pop();
    Time const now = scheduler_.now();
    trace_.event(scheduler_.events(), now,
                 (static_cast<std::uint64_t>(work.kind) << 56U) |
                     (static_cast<std::uint64_t>(work.target) << 32U) | work.incarnation);
    driven_->violations.at(scheduler_.events(), now,
                           occasions[static_cast<std::size_t>(work.kind)]);
    if (watch_ != nullptr) {
        watch_->on_event(scheduler_.events(), now, work);
    }
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_event(scheduler_.events(), now, work);
    }
    before_event();
    driven_->machines.count(work);
    handle(work);
    after_event();
}

void EventLoop::handle(const Work& work) {
    if (work.kind == WorkKind::resume) {
        driven_->machines.on_resume(work.target);
    } else if (work.kind == WorkKind::backlog) {
        driven_->machines.on_backlog(work.target);
    } else if (work.kind == WorkKind::fault_fire) {
        ++harness_events_;
        driven_->faults.on_fire(work.target);
    } else if (work.kind == WorkKind::fault_end) {
        ++harness_events_;
        driven_->faults.on_end(work.target);
    } else if (work.kind == WorkKind::phase) {
        on_phase_event(work);
    } else {
        deliver(work);
    }
    if (network_.links().has_effective()) {
        for (std::uint32_t const element : network_.links().take_effective()) {
            driven_->faults.mark_effective(element);
        }
    }
}

void EventLoop::on_phase_event(const Work& work) {
    if (work.target == Workload::step_begins) {
        driven_->workload.start_step(work.payload);
    } else if (work.target == Workload::step_produces) {
        driven_->workload.produce_next(work.payload);
    } else if (phase_ == Phase::warm_up) {
        end_warm_up();
        enter(Phase::run, "run");
        schedule(Phase::settle, config_.virtual_time);
        driven_->faults.begin(scheduler_.now());
        driven_->workload.begin();
        begin_run();
    } else {
        if (phase_ == Phase::run) {
            enter(Phase::settle, "heal");
            heal();
        }
        if (std::optional<Duration> const after = advance()) {
            ++harness_events_;
            schedule(phase_, *after);
        } else {
            end(End::complete);
        }
    }
}

void EventLoop::schedule(Phase phase, Duration after) {
    scheduler_.push(scheduler_.now() + after,
                    Work{WorkKind::phase, 0, 0, static_cast<std::uint32_t>(phase)});
}

void EventLoop::enter(Phase phase, std::string_view name) {
    phase_ = phase;
    trace_.line([&] { return "-- " + std::string{name}; });
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_phase(name);
    }
}

void EventLoop::end(End how) {
    if (phase_ != Phase::done) {
        end_ = how;
        finish(how, std::exchange(phase_, Phase::done));
        enter(Phase::done, "done");
    }
}

}  // namespace brokersim
