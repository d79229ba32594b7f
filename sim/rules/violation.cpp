// What happens when a rule is broken. None of this runs while all rules hold.
#include "sim/rules/violation.h"

#include "sim/rules/report.h"

namespace brokersim {
namespace {

/// A broken rule often stays broken at every further step, and the later violations tell nothing
/// new about the bug.
constexpr std::uint64_t examined_max = 8;

}  // namespace

Violation* Violations::note(std::string_view id, const std::string& place, std::uint32_t node) {
    broker::PartitionId const partition = std::exchange(partition_, {});
    broker::LogIndex const index = std::exchange(index_, {});
    std::size_t const dot = std::min(id.find('.'), id.size());
    std::string_view const rule = id.substr(0, dot);
    auto const known = std::find_if(list_.begin(), list_.end(), [&](const Violation& violation) {
        return violation.id == rule && violation.place == place;
    });
    if (known == list_.end() || known->times < examined_max) {
        // One bug often fails several CHECKs of a file.
        std::string const file = place.substr(0, place.find('.'));
        add_symptom(symptoms_, file.empty() ? std::string{id} : std::string{id} + "." + file,
                    examine(), event_);
    }
    if (known != list_.end()) {
        ++known->times;
        return nullptr;
    }
    Violation& added = list_.emplace_back();
    added.id = rule;
    added.event = event_;
    added.time = time_;
    added.node = node;
    added.incarnation = node < incarnations_.size() ? incarnations_[node] : 0;
    added.place = place;
    added.detail = id.substr(std::min(dot + 1, id.size()));
    added.during = during_;
    added.partition = partition.value();
    added.index = index.value();
    return &added;
}

void report_formatted(Violations& violations, std::string_view id, std::source_location where,
                      Culprit culprit, fmt::string_view predicate, fmt::format_args arguments) {
    auto const text = [&] {
        return (culprit.node == 0 ? "" : fmt::format("n{} ", culprit.node)) +
               fmt::vformat(predicate, arguments);
    };
    violations.about(culprit.partition, culprit.index).add(id, culprit.node, text, where);
}

}  // namespace brokersim
