// Publishes each event, and reads the clocks rarely.
#include "sim/process/run_progress.h"

#include "sim/process/wall_clock.h"

#include <algorithm>

namespace brokersim {
namespace {

// A lock would not work across processes.
static_assert(std::atomic<std::uint64_t>::is_always_lock_free);

RunProgress unshared_progress;
RunProgress* current_progress = &unshared_progress;

}  // namespace

RunProgress& own_progress() {
    return *current_progress;
}

void share_progress(RunProgress& shared) {
    current_progress = &shared;
}

RunTimer::RunTimer(std::uint64_t seed, std::int64_t limit_ns, AtLimit at_limit,
                   const StopSignal* stop)
    : stop_{stop}, next_check_ns_{at_limit == AtLimit::end_run ? 0 : INT64_MAX} {
    progress_.seed = seed;
    progress_.cpu_deadline_ns = cpu_ns() + std::min(limit_ns, INT64_MAX / 2);
}

void RunTimer::on_event(std::uint64_t event, Time now, const Work& work) {
    constexpr std::uint64_t events_per_check = 64;
    constexpr std::memory_order relaxed = std::memory_order_relaxed;
    std::uint64_t const steps = progress_.steps.load(relaxed) + 1;
    progress_.steps.store(steps, relaxed);
    progress_.is_in_event.store(true, relaxed);
    progress_.event.store(event, relaxed);
    progress_.time_ns.store(now.nanoseconds(), relaxed);
    progress_.kind.store(work.kind, relaxed);
    progress_.target.store(work.target, relaxed);
    if (steps % events_per_check == 0) {
        check_limit();
    }
}

void RunTimer::check_limit() {
    // Reading the CPU clock costs a system call, so read it only once the cheap wall clock, which
    // is never slower, shows that the limit may have been reached.
    if (std::int64_t const now_ns = wall_clock_ns(); now_ns >= next_check_ns_) {
        std::int64_t const left_ns = progress_.cpu_deadline_ns - cpu_ns();
        is_over_limit_ = left_ns <= 0;
        next_check_ns_ = now_ns + left_ns;
    }
}

}  // namespace brokersim
