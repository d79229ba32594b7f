// Suspicion: which code ran before failures and rarely runs otherwise (spectrum-based fault
// localisation, with the steps of brokers in place of test cases).
#pragma once

#include "sim/coverage/code_map.h"
#include "sim/coverage/coverage.h"
#include "sim/observer.h"

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// Classifies a step by the kind of its event, and of the message or request in it. Steps of
/// different kinds run different code.
using StepKind = std::uint32_t;

struct CoveredStep {
    StepKind kind = 0;
    std::vector<Block> blocks;
};

/// The baseline: how often each block runs in the steps of each kind.
class UsualCode {
public:
    void add(const CoveredStep& step);
    /// The fraction of the steps of that kind in which the block runs, smoothed so that it is never
    /// 0 or 1.
    [[nodiscard]] double share(StepKind kind, Block block) const;

private:
    struct Steps {
        std::uint64_t count = 0;
        std::vector<std::uint32_t> with;  // by block: the number of steps in which it ran
    };
    std::map<StepKind, Steps> kinds_;
};

/// Where a run began to fail. node: from 1; 0 if unknown, in which case the steps of all nodes
/// count.
struct FailurePlace {
    std::uint64_t event = UINT64_MAX;
    std::uint32_t node = 0;
};

class StepRecorder final : public RunObserver {
public:
    /// How many steps of the broker that failed are kept.
    static constexpr std::size_t steps_kept = 24;

    /// usual: the baseline of normal coverage, to which all steps before the failure are added.
    StepRecorder(UsualCode& usual, const FailurePlace& failure)
        : usual_{usual}, failure_{failure} {}

    /// The last steps up to the failure, the newest one first. The final element is the start of
    /// the process, since a bug in recovery can show much later.
    [[nodiscard]] std::deque<CoveredStep> last_steps() const;

    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_disk(std::uint32_t node, std::uint32_t incarnation) override;
    void on_request_received(std::uint32_t node, std::uint32_t incarnation,
                             std::uint32_t connection, ByteSpan payload) override;
    void on_datagram_sent(std::uint32_t from, std::uint32_t to, ByteSpan bytes) override;
    void on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number) override;
    void on_step(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) override;
    void on_node(std::uint32_t node, std::uint32_t incarnation, NodeChange change) override;

private:
    void begin_step(WorkKind kind, std::uint8_t detail = 0);
    void end_step(std::uint32_t node);

    UsualCode& usual_;
    FailurePlace failure_;
    std::uint64_t event_ = 0;
    CoveredStep step_;
    bool is_in_step_ = false;  // step_ has begun and is not recorded yet
    std::deque<CoveredStep> last_;
    CoveredStep start_;
    /// By link: the kind of each message on it, in the order of sending.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<std::uint8_t>> sent_;
};

class Suspicion {
public:
    /// steps: the last ones before a failure, the newest one first.
    void add(const std::deque<CoveredStep>& steps, const UsualCode& usual);

    /// By block: the surprisal, in bits, of its running just before a failure, averaged over the
    /// failures.
    [[nodiscard]] std::vector<double> of_blocks() const;

private:
    std::vector<double> sums_;
    std::uint64_t failures_ = 0;
};

struct SuspectFunction {
    CodePlace place;  // its most suspicious line
    double bits = 0;
};

/// Ranks the functions, the most suspicious one first. bits and places are indexed by block.
std::vector<SuspectFunction> rank_functions(const std::vector<double>& bits,
                                            const std::vector<CodePlace>& places);

}  // namespace brokersim
