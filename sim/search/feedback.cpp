// Collects the features of a run, and turns them into a line of text and back.
#include "sim/search/feedback.h"

#include "sim/process/wall_clock.h"

#include <fmt/format.h>

#include <charconv>
#include <iterator>
#include <utility>

namespace brokersim {

std::string write_feedback(const Feedback& feedback) {
    std::string line = fmt::format("~ {}", feedback.cpu_ns);
    for (const Sighting& each : feedback.sightings) {
        fmt::format_to(std::back_inserter(line), " {} {} {} {}", each.feature.number(), each.runs,
                       each.moment.at.nanoseconds(), each.moment.broker);
    }
    return line;
}

std::optional<Feedback> read_feedback(std::string_view line) {
    if (!line.starts_with("~ ")) {
        return std::nullopt;
    }
    line.remove_prefix(2);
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
    std::uint32_t broker = 0;
    while (read(feature) && read(runs) && read(at_ns) && read(broker)) {
        feedback.sightings.push_back({Feature{feature}, runs, {Time{} + Duration{at_ns}, broker}});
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
    note_blocks(0);
    silence_hot_blocks();
    feedback_.cpu_ns += cpu_ns();
    return std::move(feedback_);
}

void FeedbackRecorder::silence_hot_blocks() {
    constexpr std::uint32_t runs_min = 8;
    constexpr std::uint64_t executions_per_run = 32;
    for (Block const block : covered_blocks()) {
        if (block >= blocks_.size()) {
            continue;  // of an inline function that this class shares with the broker
        }
        BlockTally& tally = blocks_[block];
        tally.executions += count_of(block);
        if (tally.levels[0].runs < runs_min || tally.executions < executions_per_run * runs_ ||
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

void FeedbackRecorder::begin(const broker::Topics& topics, const DiskTruth& /*truth*/) {
    cluster_ = ClusterState{topics};
}

void FeedbackRecorder::on_event(std::uint64_t /*number*/, Time time, const Work& /*work*/) {
    note_blocks(0);
    now_ = time;
}

void FeedbackRecorder::on_step(std::uint32_t node, std::uint32_t /*incarnation*/,
                               const broker::Node& state) {
    note_blocks(node);
    if (!records_states_) {
        return;
    }
    for (broker::PartitionId const partition : state.stepped()) {
        if (cluster_.update(node, partition, state.replica(partition))) {
            note_state(cluster_.hash_of(partition), node);
        }
    }
}

void FeedbackRecorder::on_node(std::uint32_t node, std::uint32_t /*incarnation*/,
                               NodeChange /*change*/) {
    note_blocks(node);
    cluster_.forget(node);
}

void FeedbackRecorder::note_blocks(std::uint32_t broker) {
    std::span<const BlockLevel> const levels = reached_levels();
    for (; noted_levels_ < levels.size(); ++noted_levels_) {
        auto const [block, level] = levels[noted_levels_];
        if (block >= blocks_.size()) {
            blocks_.resize(block + 1);
        }
        note(blocks_[block].levels[level], Feature::of_block(address_of(block), level), broker);
    }
}

void FeedbackRecorder::note_state(std::uint64_t hash, std::uint32_t broker) {
    note(states_[hash], Feature::of_state(hash), broker);
}

void FeedbackRecorder::note(Tally& tally, Feature feature, std::uint32_t broker) {
    constexpr std::uint32_t precision = 16;
    if (std::exchange(tally.last_run, runs_) == runs_) {
        return;
    }
    ++tally.runs;
    if (tally.runs - tally.reported > tally.reported / precision) {
        feedback_.sightings.push_back({feature, tally.runs - tally.reported, {now_, broker}});
        tally.reported = tally.runs;
    }
}

}  // namespace brokersim
