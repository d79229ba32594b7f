// Feedback: the features of a run, by which a guided search tells new runs from known ones.
#pragma once

#include "sim/coverage/coverage.h"
#include "sim/oracle/observer.h"
#include "sim/search/cluster_state.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace brokersim {

/// Either that a basic block of the broker ran at least 4^level times, or an abstract state of a
/// partition. The number of a block holds for all processes of one executable.
class Feature {
public:
    enum class Family : std::uint8_t { branch, state };

    constexpr explicit Feature(std::uint64_t number = 0) : number_{number} {}
    static constexpr Feature of_block(std::uint64_t address, std::uint32_t level) {
        return Feature{(address << level_bits | level) << 1U};
    }
    static constexpr Feature of_state(std::uint64_t hash) { return Feature{hash << 1U | 1U}; }

    [[nodiscard]] constexpr std::uint64_t number() const { return number_; }
    [[nodiscard]] constexpr Family family() const { return static_cast<Family>(number_ & 1U); }
    // These two require Family::branch.
    [[nodiscard]] constexpr std::uint64_t address() const { return number_ >> (level_bits + 1); }
    [[nodiscard]] constexpr std::uint32_t level() const {
        return number_ >> 1U & ((1U << level_bits) - 1);
    }

private:
    static constexpr std::uint32_t level_bits = 3;
    std::uint64_t number_;
};

/// When a run first had a feature, and at which broker.
struct Moment {
    Time at;
    std::uint32_t broker = 0;  // from 1; 0: none
};

struct Sighting {
    /// As `runs`: the feature is so common that the worker has stopped counting it.
    static constexpr std::uint32_t countless = 1'000'000'000;

    Feature feature;
    std::uint32_t runs = 1;  // this run, and the earlier ones with the feature that went unreported
    Moment moment;
};

struct Feedback {
    std::int64_t cpu_ns = 0;
    std::vector<Sighting> sightings;
};

/// One line, for the pipe from a worker.
[[nodiscard]] std::string write_feedback(const Feedback& feedback);
/// nullopt: the line is of another kind.
[[nodiscard]] std::optional<Feedback> read_feedback(std::string_view line);

/// Observes the runs of one process. A run has some ten thousand features, nearly all of them
/// common, so it reports a feature only when the count of its runs has grown by a sixteenth.
class FeedbackRecorder final : public RunObserver {
public:
    explicit FeedbackRecorder(bool records_states) : records_states_{records_states} {}

    void begin_run();
    [[nodiscard]] Feedback end_run();

    void begin(const broker::Topics& topics, const DiskTruth& truth) override;
    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_step(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) override;
    void on_node(std::uint32_t node, std::uint32_t incarnation, NodeChange change) override;

private:
    struct Tally {
        std::uint32_t runs = 0;
        std::uint32_t reported = 0;
        std::uint32_t last_run = 0;
    };

    struct BlockTally {
        std::array<Tally, block_levels> levels;
        std::uint64_t executions = 0;
        bool is_silenced = false;
    };

    void silence_hot_blocks();
    /// Notes the blocks that have run since the last call.
    void note_blocks(std::uint32_t broker);
    void note_state(std::uint64_t hash, std::uint32_t broker);
    void note(Tally& tally, Feature feature, std::uint32_t broker);

    bool records_states_;
    std::vector<BlockTally> blocks_;
    std::unordered_map<std::uint64_t, Tally> states_;
    std::uint32_t runs_ = 0;
    // State of the current run.
    Feedback feedback_;
    ClusterState cluster_;
    std::size_t noted_levels_ = 0;
    Time now_;
};

}  // namespace brokersim
