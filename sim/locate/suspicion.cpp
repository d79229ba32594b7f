// Assigns the basic blocks that ran to steps of brokers, computes the surprisal of each block, and
// aggregates blocks into functions.
#include "sim/locate/suspicion.h"

#include "broker_core/broker/replica.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace brokersim {
namespace {

// Window lengths in steps before the failure. A bug shows at once or some steps later; the short
// windows favour the code that ran last.
constexpr std::size_t windows[] = {1, 2, 3, 4, 6, 8, 12, 16, StepRecorder::steps_kept};

/// A function's score is the mean of this many of its highest-scoring lines, so that one rare
/// branch does not decide.
constexpr std::size_t lines_of_function = 3;

}  // namespace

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

void Suspicion::add(const std::deque<CoveredStep>& steps, const UsualCode& usual) {
    ++failures_;
    // By block: how many steps before the failure it last ran.
    std::map<Block, std::size_t> newest;
    for (std::size_t age = 0; age < steps.size(); ++age) {
        for (Block const block : steps[age].blocks) {
            newest.emplace(block, age);
        }
    }
    for (const auto& [block, age] : newest) {
        double absent = 1;  // the baseline probability that no step in the window runs the block
        double bits = 0;
        std::size_t from = 0;
        for (std::size_t const window : windows) {
            for (; from < std::min(window, steps.size()); ++from) {
                absent *= 1 - usual.share(steps[from].kind, block);
            }
            bits += age < window ? -std::log2(std::max(1 - absent, 1e-9)) : 0;
        }
        if (block >= sums_.size()) {
            sums_.resize(block + 1);
        }
        sums_[block] += bits / static_cast<double>(std::size(windows));
    }
}

std::vector<double> Suspicion::of_blocks() const {
    std::vector<double> bits = sums_;
    for (double& each : bits) {
        each /= static_cast<double>(std::max<std::uint64_t>(failures_, 1));
    }
    return bits;
}

std::vector<SuspectFunction> rank_functions(const std::vector<double>& bits,
                                            const std::vector<CodePlace>& places) {
    std::map<std::pair<std::string, std::string>, std::map<std::uint32_t, double>> functions;
    for (std::size_t block = 0; block < std::min(bits.size(), places.size()); ++block) {
        const CodePlace& place = places[block];
        if (!place.function.empty() && bits[block] > 0) {
            double& line = functions[{place.file, place.function}][place.line];
            line = std::max(line, bits[block]);
        }
    }
    std::vector<SuspectFunction> ranked;
    for (const auto& [name, lines] : functions) {
        std::vector<std::pair<double, std::uint32_t>> best;
        best.reserve(lines.size());
        for (const auto& [line, of_line] : lines) {
            best.emplace_back(of_line, line);
        }
        // Among lines with equal scores prefer the first, since the last is often a closing brace.
        std::sort(best.begin(), best.end(), [](const auto& a, const auto& b) {
            return a.first != b.first ? a.first > b.first : a.second < b.second;
        });
        double sum = 0;
        for (std::size_t i = 0; i < std::min(best.size(), lines_of_function); ++i) {
            sum += best[i].first;
        }
        ranked.push_back({CodePlace{name.second, name.first, best.front().second},
                          sum / static_cast<double>(lines_of_function)});
    }
    std::stable_sort(ranked.begin(), ranked.end(),
                     [](const auto& a, const auto& b) { return a.bits > b.bits; });
    return ranked;
}

}  // namespace brokersim
