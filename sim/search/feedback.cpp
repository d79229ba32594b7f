// Collects the features of a run, and turns them into a line of text and back.
#include "sim/search/feedback.h"

#include "sim/process/wall_clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

namespace brokersim {

std::string write_feedback(const Feedback& feedback) {
    std::string line = fmt::format("{}", feedback.cpu_ns);
    for (const Sighting& each : feedback.sightings) {
        fmt::format_to(std::back_inserter(line), " {} {} {}", each.feature.number(), each.runs,
                       each.at.nanoseconds());
    }
    return line;
}

Feedback read_feedback(std::string_view line) {
    auto const read = [&line](auto& number) {
        auto const [end, error] = std::from_chars(line.begin(), line.end(), number);
        line = end == line.end() ? std::string_view{} : std::string_view{end + 1, line.end()};
        return error == std::errc{};
    };
    Feedback feedback;
    read(feedback.cpu_ns);
    std::uint64_t feature = 0;
    std::uint32_t runs = 0;
    std::int64_t at_ns = 0;
    while (read(feature) && read(runs) && read(at_ns)) {
        feedback.sightings.push_back({Feature{feature}, runs, Time{} + Duration{at_ns}});
    }
    return feedback;
}

void FeedbackRecorder::begin_run() {
    begin_coverage();
    ++runs_;
    feedback_ = {.cpu_ns = -cpu_ns()};
    noted_levels_ = 0;
    now_ = {};
}

Feedback FeedbackRecorder::end_run() {
    note_blocks();
    silence_common_blocks();
    feedback_.cpu_ns += cpu_ns();
    return std::move(feedback_);
}

void FeedbackRecorder::silence_common_blocks() {
    constexpr std::uint32_t runs_min = 16;
    constexpr std::uint32_t one_run_in = 4;
    for (Block const block : covered_blocks()) {
        if (block >= blocks_.size()) {
            continue;  // of an inline function that this class shares with the broker
        }
        BlockTally& tally = blocks_[block];
        if (tally.levels[0].runs < std::max(runs_min, runs_ / one_run_in) ||
            std::exchange(tally.is_silenced, true)) {
            continue;
        }
        silence(block);
        for (std::uint32_t level = 0; level < block_levels && tally.levels[level].runs > 0;
             ++level) {
            feedback_.sightings.push_back(
                {Feature::of_block(address_of(block), level), Sighting::countless, {}});
        }
    }
}

void FeedbackRecorder::on_event(std::uint64_t /*number*/, Time time, const Work& /*work*/) {
    note_blocks();
    now_ = time;
}

void FeedbackRecorder::note_blocks() {
    constexpr std::uint32_t precision = 16;
    std::span<const BlockLevel> const levels = reached_levels();
    for (; noted_levels_ < levels.size(); ++noted_levels_) {
        auto const [block, level] = levels[noted_levels_];
        if (block >= blocks_.size()) {
            blocks_.resize(block + 1);
        }
        Tally& tally = blocks_[block].levels[level];
        if (++tally.runs - tally.reported > tally.reported / precision) {
            feedback_.sightings.push_back(
                {Feature::of_block(address_of(block), level), tally.runs - tally.reported, now_});
            tally.reported = tally.runs;
        }
    }
}

}  // namespace brokersim
