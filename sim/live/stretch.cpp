// Multiplies each duration in a run's configuration.
#include "sim/live/stretch.h"

#include <algorithm>
#include <cmath>
#include <optional>

namespace brokersim {
namespace {

/// Ten years, so that sums of times cannot overflow.
constexpr Duration stretched_max{3650LL * 24 * 3600 * 1'000'000'000};

struct Stretcher {
    double factor;

    /// Leaves values that stand for "not given" or "unlimited" unchanged.
    void operator()(Duration& time) const {
        if (time > Duration{} && time < stretched_max) {
            time = Duration{static_cast<std::int64_t>(
                std::min(static_cast<double>(time.nanoseconds()) * factor,
                         static_cast<double>(stretched_max.nanoseconds())))};
        }
    }
    void operator()(std::optional<Duration>& time) const {
        if (time) {
            (*this)(*time);
        }
    }
    void operator()(Trigger& trigger) const {
        all(trigger.at, trigger.after, trigger.not_before, trigger.not_after);
    }
    template <class... Times>
    void all(Times&... times) const {
        ((*this)(times), ...);
    }
};

}  // namespace

void stretch(RunConfig& config, double factor) {
    Stretcher const multiply{factor};
    for (Element& element : config.plan) {
        multiply.all(element.trigger, element.lasts);
        for (const ArgumentRow& row : element.kind->args) {
            if (row.type == ValueType::duration) {
                Duration time{element.number(row)};
                multiply(time);
                element.set(row.key, time.nanoseconds());
            }
        }
    }
    for (StepConfig& step : config.steps) {
        multiply.all(step.trigger, step.interval);
    }
    for (Expectation& expectation : config.expectations) {
        multiply.all(expectation.from, expectation.until, expectation.every);
    }
    for (ProducerConfig& producer : config.producers) {
        multiply.all(producer.request_timeout, producer.ack_timeout, producer.delivery_timeout);
    }
    for (MemberConfig& member : config.members) {
        multiply.all(member.session_timeout, member.heartbeat_every, member.max_poll_interval,
                     member.commit_every, member.join_after);
        member.handling_time = member.handling_time.times(std::llround(factor));
    }
    for (broker::TopicConfig& topic : config.topics) {
        multiply(topic.retention_time);
    }
    multiply.all(config.tuning.broker.retention_time, config.virtual_time, config.transaction_time,
                 config.transaction_timeout);
    // Kafka's default of transaction.max.timeout.ms.
    config.transaction_timeout = std::min(config.transaction_timeout, Duration{900'000'000'000});
}

}  // namespace brokersim
