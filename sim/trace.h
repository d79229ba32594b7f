// Trace: the rolling hash of a run and, if a sink is set, one line of text per event.
//
// Every event is mixed into a 64-bit state. The mixing is a bijection of the previous state, so no
// event can erase earlier ones from the hash. Lines of text are formatted only if there is a sink,
// and never change the hash.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <source_location>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class TraceSink {
public:
    TraceSink() = default;
    TraceSink(const TraceSink&) = delete;
    TraceSink& operator=(const TraceSink&) = delete;
    virtual ~TraceSink() = default;
    virtual void line(std::uint64_t event, broker::Time time, std::string_view text) = 0;
    /// A line that the system under test has reported. source: "FILE:LINE".
    virtual void reported(std::uint64_t event, broker::Time time, std::string_view text,
                          std::string_view /*source*/) {
        line(event, time, text);
    }
    /// Whether the lines of this event are to be formatted.
    [[nodiscard]] virtual bool wants(std::uint64_t /*event*/) const { return true; }
};

/// "broker_core/raft/log.cpp:12"
inline std::string source_text(const std::source_location& where) {
    return where.line() == 0 ? "" : where.file_name() + (":" + std::to_string(where.line()));
}

class RunObserver;

class Trace {
public:
    static constexpr std::uint64_t checkpoint_every = 4096;

    explicit Trace(TraceSink* sink = nullptr, RunObserver* observer = nullptr)
        : sink_{sink}, observer_{observer} {}

    /// nullptr: the run has no observer.
    [[nodiscard]] RunObserver* observer() const { return observer_; }
    /// Records the hash state after each of the first `count` events, to find where two runs
    /// diverge.
    void keep_states(std::size_t count) { states_left_ = count; }
    /// The hash state after each event, by event number; [0] is the initial state. Empty without
    /// keep_states().
    [[nodiscard]] const std::vector<std::uint64_t>& states() const { return states_; }
    /// Records the current state if keep_states() asked for it. Call once more when the run ends.
    void finish() {
        if (states_left_ > 0) {
            --states_left_;
            states_.push_back(state_);
        }
    }

    void fold(std::uint64_t word) { state_ = broker::fold64(state_, word); }
    void event(std::uint64_t number, broker::Time time, std::uint64_t what) {
        finish();
        fold(static_cast<std::uint64_t>(time.nanoseconds()));
        fold(what);
        event_ = number;
        time_ = time;
        if (number % checkpoint_every == 0) {
            checkpoints_.push_back(state_);
        }
    }
    /// Writes the string that `text()` returns to the sink. Without a sink, `text` is not called.
    template <class Text>
    void line(Text text) {
        if (sink_ != nullptr) {
            write(text);
        }
    }
    /// Whether a sink wants the lines of the present event.
    [[nodiscard]] bool is_read() const { return sink_ != nullptr && sink_->wants(event_); }
    [[nodiscard]] bool has_sink() const { return sink_ != nullptr; }
    /// Requires is_read().
    void report(std::string_view text, std::string_view source) {
        sink_->reported(event_, time_, text, source);
    }
    [[nodiscard]] std::uint64_t hash() const { return broker::mix64(state_); }
    /// The state after every checkpoint_every events.
    [[nodiscard]] const std::vector<std::uint64_t>& checkpoints() const { return checkpoints_; }

private:
    template <class Text>
    [[gnu::cold, gnu::noinline]] void write(Text text) {
        if (sink_->wants(event_)) {
            sink_->line(event_, time_, text());
        }
    }

    TraceSink* sink_;
    RunObserver* observer_;
    std::size_t states_left_ = 0;
    std::vector<std::uint64_t> states_;
    /// The running trace hash. It starts as "brokersi" in ASCII; any constant would do.
    std::uint64_t state_ = 0x62726f6b65727369ULL;
    std::uint64_t event_ = 0;
    broker::Time time_;
    std::vector<std::uint64_t> checkpoints_;
};

}  // namespace brokersim
