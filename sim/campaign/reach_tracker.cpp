// Indexes the lines by their blocks.
#include "sim/campaign/reach_tracker.h"

#include "files/installation.h"

#include <ranges>
#include <utility>

namespace brokersim {

ReachTracker::ReachTracker(const CodeMap& map, const ChangedLines& changed) {
    std::set<const CodeLine*> const changed_code =
        code_of_changes(changed, map, shared_files()).code;
    const CodeLine* next_change = nullptr;
    for (const CodeLine& line : map | std::views::reverse) {
        bool const is_changed = changed_code.contains(&line);
        next_change = is_changed ? &line : next_change;
        if (next_change != nullptr && next_change->place.function == line.place.function) {
            aims_.insert(line.blocks.begin(), line.blocks.end());
        }
        if (!line.begins_block && !is_changed) {
            continue;
        }
        reports::FileAndLine const at{line.place.file, line.place.line};
        code_[at] = {line.place.function, is_changed};
        for (std::uint64_t const block : line.blocks) {
            awaited_[block].push_back(at);
        }
    }
}

void ReachTracker::add(const Feedback& feedback) {
    for (const Sighting& sighting : feedback.sightings) {
        if (auto const block = awaited_.extract(sighting.feature.address())) {
            for (const reports::FileAndLine& line : block.mapped()) {
                if (reached_.insert(line).second) {
                    new_.push_back(line);
                }
            }
        }
    }
}

std::vector<reports::FileAndLine> ReachTracker::take_new() {
    return std::exchange(new_, {});
}

}  // namespace brokersim
