// Assigns the basic blocks that ran to broker steps, and classifies the steps by their event.
#include "sim/locate/step_recorder.h"

#include "broker_core/broker/replica.h"

namespace brokersim {

void UsualCode::add(const CoveredStep& step) {
    Steps& steps = kinds_[step.kind];
    ++steps.count;
    for (Block const block : step.blocks) {
        if (block >= steps.with.size()) {
            steps.with.resize(block + 1);
        }
        ++steps.with[block];
    }
}

double UsualCode::share(StepKind kind, Block block) const {
    auto const found = kinds_.find(kind);
    std::uint64_t const steps = found == kinds_.end() ? 0 : found->second.count;
    bool const ran = steps > 0 && block < found->second.with.size();
    double const with = ran ? found->second.with[block] : 0;
    return (with + 0.5) / (static_cast<double>(steps) + 1);
}

void StepRecorder::begin_step(WorkKind kind, std::uint8_t detail) {
    step_.kind = (static_cast<StepKind>(kind) << 8U) | detail;
    is_in_step_ = true;
    begin_coverage();
}

void StepRecorder::end_step(std::uint32_t node) {
    is_in_step_ = false;
    if (event_ > failure_.event) {
        return;
    }
    std::span<const Block> const covered = covered_blocks();
    step_.blocks.assign(covered.begin(), covered.end());
    bool const of_failure = failure_.node == 0 || failure_.node == node;
    if (event_ != failure_.event || !of_failure) {
        usual_.add(step_);
    }
    if (of_failure) {
        last_.push_front(step_);
        last_.resize(std::min(last_.size(), steps_kept - 1));
    }
}

std::deque<CoveredStep> StepRecorder::last_steps() const {
    std::deque<CoveredStep> steps = last_;
    steps.push_back(start_);
    return steps;
}

// ---------------------------------------------------------------------------------------------
// A step begins when its event reaches the broker: what ran before belongs to the simulator.

void StepRecorder::on_event(std::uint64_t number, Time /*time*/, const Work& work) {
    event_ = number;
    begin_step(work.kind);
}

void StepRecorder::on_disk(std::uint32_t /*node*/, std::uint32_t /*incarnation*/) {
    begin_step(WorkKind::disk_done);
}

void StepRecorder::on_request_received(std::uint32_t /*node*/, std::uint32_t /*incarnation*/,
                                       std::uint32_t /*connection*/, ByteSpan payload) {
    // The offset of the Kafka API key's low byte, which suffices: all keys are below 256.
    constexpr std::size_t api_key_at = 1;
    begin_step(WorkKind::request, payload.size() > api_key_at
                                      ? std::to_integer<std::uint8_t>(payload[api_key_at])
                                      : 0);
}

void StepRecorder::on_datagram_sent(std::uint32_t from, std::uint32_t to, ByteSpan bytes) {
    bool const has_kind = bytes.size() > broker::datagram_header_bytes;
    sent_[{from, to}].push_back(
        has_kind ? std::to_integer<std::uint8_t>(bytes[broker::datagram_header_bytes]) : 0);
}

void StepRecorder::on_datagram_received(std::uint32_t from, std::uint32_t to,
                                        std::uint32_t number) {
    const std::vector<std::uint8_t>& kinds = sent_[{from, to}];
    begin_step(WorkKind::datagram, number > 0 && number <= kinds.size() ? kinds[number - 1] : 0);
}

void StepRecorder::on_step(std::uint32_t node, std::uint32_t /*incarnation*/,
                           const broker::Node& /*state*/) {
    end_step(node);
}

void StepRecorder::on_node(std::uint32_t node, std::uint32_t /*incarnation*/, NodeChange change) {
    if (change == NodeChange::started || change == NodeChange::start_failed) {
        step_.kind = static_cast<StepKind>(WorkKind::node_start) << 8U;
        end_step(node);
        if (event_ <= failure_.event && node == failure_.node) {
            start_ = step_;
        }
        begin_step(WorkKind::node_start, 1);
    } else if (change == NodeChange::crashed && event_ == failure_.event && is_in_step_) {
        end_step(node);  // a failed CHECK aborts the step, so on_step() does not follow
    }
}

}  // namespace brokersim
