// Compares the hash states of two plays, and describes the first event that differs.
#include "sim/run/determinism.h"

#include "reports/diagnosis/diagnosis.h"
#include "sim/engine/work_text.h"
#include "sim/observer.h"
#include "sim/run/play.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

class EventText final : public TraceSink, public RunObserver {
public:
    explicit EventText(std::uint64_t event) : event_{event} {}

    void on_event(std::uint64_t number, Time now, const Work& work) override {
        if (number == event_) {
            text = ": " + work_text(static_cast<std::uint8_t>(work.kind), work.target);
            time = now;
        }
    }
    [[nodiscard]] bool wants(std::uint64_t event) const override { return event == event_; }
    void line(std::uint64_t /*event*/, Time /*time*/, std::string_view said) override {
        constexpr std::size_t enough = 300;
        text += text.size() < enough ? fmt::format("; {}", said) : "";
    }

    std::string text;
    Time time;

private:
    std::uint64_t event_;
};

}  // namespace

void check_determinism(const Scenario& scenario, const RunOptions& options, RunResult& result) {
    RunOptions again{.checks = options.checks,
                     .judge = false,
                     .keep_states = true,
                     .plan = &result.plan,
                     .branch = options.branch,
                     .states_max = options.states_max};
    RunResult const second = play(scenario, result.seed, again, nullptr);
    if (second.trace_hash == result.trace_hash) {
        return;
    }
    auto const event = static_cast<std::uint64_t>(
        std::ranges::mismatch(result.states, second.states).in1 - result.states.begin());
    EventText third{event};
    again.sink = &third;
    play(scenario, result.seed, again, &third);
    // What else the run shows may never show again.
    result.verdict = RunVerdict::fail;
    result.violated = {std::string{nondeterminism}};
    result.signature = reports::unseen_signature("", nondeterminism, "differs");
    result.violations = {{.id = std::string{nondeterminism},
                          .text = "two plays of this seed first differ in this event" + third.text,
                          .event = event,
                          .time = third.time}};
    result.symptoms.clear();
    add_symptom(result.symptoms, nondeterminism, {});
}

}  // namespace brokersim
