// Chooses the events to inspect, and hands their steps to the chain of causes and to the page.
#include "sim/inspect/investigation.h"

#include "reports/pages/run_picture.h"
#include "reports/results/stored_members.h"
#include "sim/inspect/causes.h"
#include "sim/inspect/step_text.h"

#include <algorithm>
#include <cctype>

namespace brokersim {
namespace {

using Json = nlohmann::ordered_json;

// An event takes three times as long with its lines, and ten times with its state as well.
constexpr std::uint64_t lines_before = 300'000;  // events
constexpr std::uint64_t state_before = 27'000;
constexpr std::uint64_t state_after = 3000;
constexpr std::uint64_t state_max = 120'000;

/// Ends a run soon after the event `last`, and unlike Inspector::Options::until with a result.
class EndAfter final : public RunWatch {
public:
    explicit EndAfter(std::uint64_t last) : last_{last} {}

    [[nodiscard]] bool ends_run() const override { return event_ > last_; }
    void on_event(std::uint64_t event, Time /*now*/, const Work& /*work*/) override {
        event_ = event;
    }
    void on_end() override {}

private:
    std::uint64_t last_;
    std::uint64_t event_ = 0;
};

/// The events whose changes count as causes, and whose state a page has.
EventRange range_of_state(const reports::Timeline& timeline, const RunResult& result) {
    std::uint64_t const fail = result.verdict == RunVerdict::fail ? failed_at(result) : 0;
    bool const fits = result.events <= state_before + state_after;
    std::uint64_t const to =
        std::min(result.events, (fits || fail == 0 ? state_before : fail) + state_after);
    // What is found after the faults was mostly caused during them.
    std::uint64_t cause = fail;
    for (const reports::Moment& moment : timeline.moments) {
        if (moment.change == reports::Change::phase && timeline.texts[moment.item] == "heal") {
            cause = std::min(cause, moment.event);
        }
    }
    return {std::max(cause - std::min(cause, state_before), to - std::min(to, state_max)), to};
}

class PageStates {
public:
    explicit PageStates(reports::StateHistory& history) : history_{history} {}

    void add(std::uint64_t event, const StateTree::Field& field, const std::string& value) {
        places_.resize(std::max<std::size_t>(places_.size(), field.id + 1));
        std::optional<std::uint32_t>& place = places_[field.id];
        if (!place && !value.empty()) {
            place = static_cast<std::uint32_t>(history_.fields.size());
            const StateTree::Field& part = *(field.part == &field ? field.top : field.part);
            history_.fields.push_back(
                {field.top->name, part.name,
                 field.parent == &part ? "" : field.parent->path.substr(part.path.size() + 1),
                 field.name});
        }
        if (place) {
            history_.add(event, *place, value);
        }
    }

private:
    reports::StateHistory& history_;
    std::vector<std::optional<std::uint32_t>> places_;  // by StateTree::Field::id
};

}  // namespace

Investigation investigate(const Scenario& scenario, const reports::Timeline& timeline,
                          InvestigateFor purpose, RunResult& result) {
    using enum InvestigateFor;
    bool const has_failed = result.verdict == RunVerdict::fail;
    std::uint64_t const fail = failed_at(result);
    EventRange of_state = range_of_state(timeline, result);
    of_state.to = purpose == explanation ? fail : of_state.to;
    EventRange const of_log = purpose == bundle ? EventRange::around(fail) : no_events;
    EventRange const of_lines =
        has_failed || purpose == bundle
            ? EventRange{fail - std::min(fail, has_failed ? lines_before : fail - of_log.from),
                         std::max(fail, of_log.to)}
            : no_events;

    Investigation found;
    reports::StateHistory history{.from = of_state.from, .to = of_state.to};
    PageStates states{history};
    CauseFinder causes{timeline, result.diagnosis, fail};
    auto const take = [&](Step&& step) {
        if (purpose != explanation) {
            for (const StateTree::Change& change : step.changes) {
                states.add(step.event, *change.field, change.after);
            }
        }
        if (step.event == of_state.from) {
            step.changes.clear();  // it has not made them
        }
        if (step.event > 0 && of_log.has(step.event)) {
            found.events += step_text({.event = step.event,
                                       .time_ns = step.time_ns,
                                       .work = step.work,
                                       .lines = step.lines},
                                      {});
        }
        if (has_failed) {
            causes.add(std::move(step));
        }
    };
    Inspector inspector{{.lines = of_lines, .state = of_state, .on_step = take}};
    std::uint64_t const last = std::max(of_state.to, of_log.to);
    EndAfter end{last};
    found.marks = inspector.marks(
        run_once(scenario, result.seed,
                 inspector.attached(
                     {.judge = false, .diagnose = false, .plan = &result.plan, .watch = &end})));
    // The state after the next event includes the early end.
    found.marks.resize(std::min<std::size_t>(found.marks.size(), last));
    found.states = purpose == explanation ? "" : history.packed();
    result.diagnosis.causes = causes.chain();
    return found;
}

std::string investigation_json(const Investigation& found, const RunResult& result,
                               const std::string& source) {
    Json causes = Json::array();
    for (const reports::CausalStep& cause : result.diagnosis.causes) {
        causes.push_back({{"event", cause.event},
                          {"virtual_ns", cause.time_ns},
                          {"what", cause.what},
                          {"details", cause.details}});
    }
    return reports::json_text({{"source", source},
                               {"trace_hash", reports::hash_text(result.trace_hash)},
                               {"causes", causes},
                               {"states", found.states}});
}

std::optional<Investigation> recall_investigation(std::string_view json, const std::string& source,
                                                  RunResult& result) {
    try {
        Json const kept = Json::parse(json);
        std::string states = kept.at("states");
        // The page takes the states as they are, so they must be nothing but Base64.
        auto const is_foreign = [](unsigned char c) {
            return std::isalnum(c) == 0 && c != '+' && c != '/' && c != '=';
        };
        if (kept.at("source") != source ||
            kept.at("trace_hash") != reports::hash_text(result.trace_hash) ||
            std::ranges::any_of(states, is_foreign)) {
            return std::nullopt;
        }
        for (const Json& cause : kept.at("causes")) {
            result.diagnosis.causes.push_back(
                {cause.at("event"), cause.at("virtual_ns"), cause.at("what"), cause.at("details")});
        }
        return Investigation{.states = std::move(states)};
    } catch (const Json::exception&) {
        return std::nullopt;  // it is missing or damaged, and can be made again
    }
}

}  // namespace brokersim
