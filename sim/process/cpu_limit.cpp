// A timer of the process's processor time, and its signal handler.
#include "sim/process/cpu_limit.h"

#include "broker_core/base/check.h"
#include "sim/engine/work_text.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr std::int64_t microsecond_ns = 1000;

CpuLimit* current = nullptr;  // read by the signal handler, and written while no timer runs

timeval timeval_of(std::int64_t nanoseconds) {
    return {nanoseconds / second_ns, (nanoseconds % second_ns) / microsecond_ns};
}

}  // namespace

std::string RunPlace::hang_text() const {
    return fmt::format("event {} does not end, at {}.{:03} s: {}", event, time_ns / second_ns,
                       time_ns % second_ns / 1'000'000,
                       work_text(static_cast<std::uint8_t>(kind), target));
}

CpuLimit::CpuLimit(std::int64_t limit_ns, OnHang on_hang, AtLimit at_limit)
    : on_hang_{on_hang}, at_limit_{at_limit} {
    CHECK(current == nullptr);
    current = this;
    struct sigaction action{};
    action.sa_handler = &CpuLimit::on_signal;
    action.sa_flags = SA_RESTART;
    sigaction(SIGPROF, &action, nullptr);
    itimerval const timer{timeval_of(second_ns), timeval_of(std::max(limit_ns, microsecond_ns))};
    setitimer(ITIMER_PROF, &timer, nullptr);
}

CpuLimit::~CpuLimit() {
    itimerval const none{};
    setitimer(ITIMER_PROF, &none, nullptr);
    std::signal(SIGPROF, SIG_IGN);  // also discards a signal that is pending
    current = nullptr;
}

void CpuLimit::on_event(std::uint64_t event, Time now, const Work& work) {
    event_.store(event, std::memory_order_relaxed);
    time_ns_.store(now.nanoseconds(), std::memory_order_relaxed);
    work_.store((static_cast<std::uint64_t>(work.kind) << 32U) | work.target,
                std::memory_order_relaxed);
}

RunPlace CpuLimit::place() const {
    std::uint64_t const work = work_.load(std::memory_order_relaxed);
    return {event_.load(std::memory_order_relaxed), time_ns_.load(std::memory_order_relaxed),
            static_cast<WorkKind>(work >> 32U), static_cast<std::uint32_t>(work)};
}

void CpuLimit::on_signal(int /*signal*/) {
    CpuLimit& limit = *current;
    std::uint64_t const event = limit.event_.load(std::memory_order_relaxed);
    bool const hangs = limit.work_.load(std::memory_order_relaxed) != no_work && event > 0 &&
                       event == limit.last_event_;
    limit.last_event_ = event;
    limit.is_over_limit_.store(limit.at_limit_ == AtLimit::end_run, std::memory_order_relaxed);
    if (hangs && limit.on_hang_ != nullptr) {
        limit.on_hang_(limit.place());
    }
}

PlaceWord::PlaceWord(const RunPlace& place) {
    char* at = text_;
    char* const end = text_ + sizeof text_ - 1;
    at = std::to_chars(at, end, place.event).ptr;
    *at++ = ':';
    at = std::to_chars(at, end, place.time_ns).ptr;
    *at++ = ':';
    at = std::to_chars(at, end, static_cast<unsigned>(place.kind)).ptr;
    *at++ = ':';
    at = std::to_chars(at, end, place.target).ptr;
    size_ = static_cast<std::size_t>(at - text_);
}

std::optional<RunPlace> parse_place(std::string_view word) {
    std::array<std::uint64_t, 4> numbers{};
    const char* at = word.data();
    const char* const end = at + word.size();
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        if (i > 0 && (at == end || *at++ != ':')) {
            return std::nullopt;
        }
        auto const [next, error] = std::from_chars(at, end, numbers.at(i));
        if (error != std::errc{}) {
            return std::nullopt;
        }
        at = next;
    }
    if (at != end || numbers[2] > static_cast<std::uint64_t>(WorkKind::phase)) {
        return std::nullopt;
    }
    return RunPlace{numbers[0], static_cast<std::int64_t>(numbers[1]),
                    static_cast<WorkKind>(numbers[2]), static_cast<std::uint32_t>(numbers[3])};
}

std::string limit_line(std::int64_t limit_ns) {
    return fmt::format("limit {}", limit_ns);
}

void tell_hang(const RunPlace& place) {
    PlaceWord word{place};
    iovec const parts[] = {
        {const_cast<char*>("! "), 2}, {word.data(), word.size()}, {const_cast<char*>("\n"), 1}};
    [[maybe_unused]] ssize_t const written = writev(STDOUT_FILENO, parts, 3);
}

std::optional<RunPlace> hang_in(std::string_view line) {
    return line.starts_with("! ") ? parse_place(line.substr(2)) : std::nullopt;
}

}  // namespace brokersim
