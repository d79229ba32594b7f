// Feedback: the features of a run, by which a guided search tells new runs from known ones.
#pragma once

#include "sim/coverage/coverage.h"
#include "sim/observer.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// That a basic block of the broker ran at least 4^level times. Its number holds for all processes
/// of one executable.
class Feature {
public:
    constexpr explicit Feature(std::uint64_t number = 0) : number_{number} {}
    static constexpr Feature of_block(std::uint64_t address, std::uint32_t level) {
        return Feature{address << level_bits | level};
    }

    [[nodiscard]] constexpr std::uint64_t number() const { return number_; }
    [[nodiscard]] constexpr std::uint64_t address() const { return number_ >> level_bits; }
    [[nodiscard]] constexpr std::uint32_t level() const {
        return number_ & ((1U << level_bits) - 1);
    }

private:
    static constexpr std::uint32_t level_bits = 3;
    std::uint64_t number_;
};

struct Sighting {
    /// As `runs`: the feature is so common that the worker has stopped counting it.
    static constexpr std::uint32_t countless = 1'000'000'000;

    Feature feature;
    std::uint32_t runs = 1;  // this run, and the earlier ones with the feature that went unreported
    Time at;                 // when the run first had it
};

struct Feedback {
    std::int64_t cpu_ns = 0;
    std::vector<Sighting> sightings;
};

/// For the outcome of a worker.
[[nodiscard]] std::string write_feedback(const Feedback& feedback);
[[nodiscard]] Feedback read_feedback(std::string_view line);

/// Observes the runs of one process. A run has some ten thousand features, nearly all of them
/// common, so it reports a feature only when the count of its runs has grown by a sixteenth.
class FeedbackRecorder final : public RunObserver {
public:
    void begin_run();
    [[nodiscard]] Feedback end_run();

    void on_event(std::uint64_t number, Time time, const Work& work) override;

private:
    struct Tally {
        std::uint32_t runs = 0;
        std::uint32_t reported = 0;
    };

    struct BlockTally {
        std::array<Tally, block_levels> levels;
        bool is_silenced = false;
    };

    void silence_common_blocks();
    /// Notes the blocks that have run since the last call.
    void note_blocks();

    std::vector<BlockTally> blocks_;
    std::uint32_t runs_ = 0;
    // State of the current run.
    Feedback feedback_;
    std::size_t noted_levels_ = 0;
    Time now_;
};

}  // namespace brokersim
