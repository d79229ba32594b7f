// Reads the probes of a broker's last step, and the last fault, from the timeline.
#include "reports/diagnosis/circumstances.h"

#include "broker_core/base/probes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

namespace brokersim::reports {
namespace {

constexpr std::size_t probes_max = 2;

std::string_view event_kind_words(std::string_view during) {
    return during == "disk"       ? "handled a disk completion"
           : during == "datagram" ? "handled a message from another broker"
           : during == "request"  ? "handled a request"
           : during == "timer"    ? "handled a timer"
                                  : "made a step";
}

/// The probes that the broker reached in one event, starting with those hit least often in the run.
std::vector<std::string> probes_at(const Timeline& timeline, std::uint32_t node,
                                   std::uint64_t event) {
    std::array<std::uint64_t, broker::probe_count> steps{};
    if (timeline.excerpt) {
        std::ranges::copy(timeline.excerpt->omitted_hits, steps.begin());
    }
    std::vector<std::uint32_t> reached;
    for (const ProbeHit& hit : timeline.probe_hits) {
        ++steps[hit.probe];
        if (hit.node == node && hit.event == event &&
            std::find(reached.begin(), reached.end(), hit.probe) == reached.end()) {
            reached.push_back(hit.probe);
        }
    }
    std::stable_sort(reached.begin(), reached.end(),
                     [&](std::uint32_t a, std::uint32_t b) { return steps[a] < steps[b]; });
    std::vector<std::string> names;
    for (std::size_t i = 0; i < std::min(reached.size(), probes_max); ++i) {
        names.push_back(fmt::format("{} ({})", broker::probe_names[reached[i]],
                                    broker::probe_meanings[reached[i]]));
    }
    return names;
}

std::string step_words(const Timeline& timeline, const Failure& failure) {
    if (failure.node == 0 || failure.event == 0) {
        return "";
    }
    std::string text = fmt::format("n{} {}", failure.node, event_kind_words(failure.during));
    auto const last = std::find_if(
        timeline.probe_hits.rbegin(), timeline.probe_hits.rend(), [&](const ProbeHit& hit) {
            return hit.node == failure.node && hit.event <= failure.event;
        });
    if (last == timeline.probe_hits.rend()) {
        return text;
    }
    std::vector<std::string> const names = probes_at(timeline, failure.node, last->event);
    return text + (last->event == failure.event
                       ? fmt::format(" and reached {}", fmt::join(names, ", "))
                       : fmt::format(", having reached {} at event {}", fmt::join(names, ", "),
                                     last->event));
}

std::string fault_words(const Timeline& timeline, std::uint64_t event, std::int64_t time_ns) {
    const Fault* last = nullptr;
    for (const Fault& fault : timeline.faults) {
        if (fault.effective && fault.event > 0 && fault.event <= event &&
            (last == nullptr || fault.event >= last->event)) {
            last = &fault;
        }
    }
    if (last == nullptr) {
        return "";
    }
    return fmt::format("the last fault began {} earlier: {}{}{}",
                       seconds_text(time_ns - last->time_ns), last->kind,
                       last->nodes.empty() ? "" : " on n", fmt::join(last->nodes, ", n"));
}

}  // namespace

std::string circumstances(const Timeline& timeline, const Failure& failure, std::uint64_t event,
                          std::int64_t time_ns) {
    std::string const step = step_words(timeline, failure);
    // A cluster often stalls long before its last fault: see NeededFaults.
    bool const has_stalled =
        failure.stuck_event > 0 || failure.exhibit.kind == Exhibit::Kind::replicas;
    std::string const fault = has_stalled ? "" : fault_words(timeline, event, time_ns);
    return step + (step.empty() || fault.empty() ? "" : "; ") + fault;
}

}  // namespace brokersim::reports
