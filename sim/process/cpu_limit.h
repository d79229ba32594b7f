// CpuLimit: ends a run that uses more processor time than it may.
//
// A run never blocks, so a busy machine does not make it reach the limit. The run ends before its
// next event. If the broker does not end a step, no next event comes: then `on_hang` is called.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim {

/// The event that a run works on.
struct RunPlace {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;  // virtual
    WorkKind kind = WorkKind::phase;
    std::uint32_t target = 0;  // as in Work

    /// What is wrong there: "event 12 does not end, at 0.250 s: timer of n2".
    [[nodiscard]] std::string hang_text() const;
};

/// Runs in a signal handler, and may only make async-signal-safe calls. If it returns, the run goes
/// on, and the handler calls it again a second later.
using OnHang = void (*)(const RunPlace& place);

/// Only one may exist at a time.
class CpuLimit final : public RunWatch {
public:
    /// report_hang: the limit does not end the run; only an event that does not end is reported.
    enum class AtLimit : std::uint8_t { end_run, report_hang };
    /// on_hang: may be nullptr.
    CpuLimit(std::int64_t limit_ns, OnHang on_hang, AtLimit at_limit = AtLimit::end_run);
    ~CpuLimit() override;

    /// The run ends when this signal has come, too.
    void stop_at(const StopSignal* signal) { stop_ = signal; }

    // RunWatch
    [[nodiscard]] bool ends_run() const override {
        return is_over_limit_.load(std::memory_order_relaxed) ||
               (stop_ != nullptr && stop_->asked());
    }
    void on_event(std::uint64_t event, Time now, const Work& work) override;
    void on_end() override { work_.store(no_work, std::memory_order_relaxed); }

private:
    static constexpr std::uint64_t no_work = UINT64_MAX;

    static void on_signal(int signal);
    [[nodiscard]] RunPlace place() const;

    std::atomic<std::uint64_t> event_{0};
    std::atomic<std::int64_t> time_ns_{0};
    std::atomic<std::uint64_t> work_{no_work};
    std::atomic<bool> is_over_limit_{false};
    std::uint64_t last_event_ = 0;  // at the last signal
    OnHang on_hang_;
    const StopSignal* stop_ = nullptr;
    AtLimit at_limit_;

    static_assert(std::atomic<std::uint64_t>::is_always_lock_free);
};

/// A place as one word, for another process: "EVENT:TIME_NS:KIND:TARGET".
class PlaceWord {
public:
    /// Safe in a signal handler.
    explicit PlaceWord(const RunPlace& place);
    [[nodiscard]] char* data() { return text_; }
    [[nodiscard]] std::size_t size() const { return size_; }

private:
    char text_[80] = {};
    std::size_t size_ = 0;
};
std::optional<RunPlace> parse_place(std::string_view word);

// What a worker (campaign/worker.h) and its driver tell each other.
/// The driver's limit for each of the next runs.
std::string limit_line(std::int64_t limit_ns);
/// The worker's OnHang: tells the driver, which then ends it.
void tell_hang(const RunPlace& place);
/// Where the worker hangs, if the line says so.
std::optional<RunPlace> hang_in(std::string_view line);

}  // namespace brokersim
