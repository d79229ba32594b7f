// Connects the oracle with the history of the run.
#include "sim/world/run_checks.h"

#include "sim/oracle/post_mortem/wrong_answer.h"

namespace brokersim {

RunChecks::RunChecks(const RunConfig& config, const broker::Topics& topics,
                     const VirtualNetwork& network, Recorder& recorder, Trace& trace,
                     const Checks& checks)
    : enabled_{checks.invariants},
      model_{topics, config.tuning},
      evidence_{topics,
                config.tuning,
                model_,
                violations_,
                &network,
                &recorder.times(),
                std::ranges::any_of(config.plan, sends_requests) ? &recorder.calls() : nullptr,
                config.offsets_partition ? std::optional{PartitionId{*config.offsets_partition}}
                                         : std::nullopt,
                &trace},
      stream_{evidence_, model_},
      records_{config, model_, recorder} {}

RunChecks::Answer RunChecks::on_response(const AtBroker& at, RequestTag& tag, ByteSpan payload,
                                         bool draining) {
    if (!enabled_) {
        return {};
    }
    std::size_t const violated = violations_.list().size();
    const DecodedResponse& response = stream_.on_response(at.node, at.broker, tag, payload);
    violations_.add_exhibits(violated, [&](const Violation& violation) {
        return exhibit_of(evidence_, {at.node, tag, payload, violation.text, at.broker, at.now});
    });
    for (RequestTag& part : tag.further) {
        part.answer_epoch = term_at(at.broker, PartitionId{part.partition});
    }
    // The final read stops at end offsets that were sampled earlier. After a higher watermark in
    // the history, it would look as if the watermark had gone back.
    for (auto promise = response.promises.rbegin();
         !draining && promise != response.promises.rend(); ++promise) {
        records_.on_promise(violations_.now(), at.node, *promise);
    }
    return {term_at(at.broker, PartitionId{tag.partition}), response.stored, response.has_records};
}

void RunChecks::on_end(std::uint32_t node, const broker::Replica& replica, Time now) {
    if (enabled_) {
        records_.on_end(now, node, replica);
    }
}

}  // namespace brokersim
