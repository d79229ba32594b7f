// `brokersim scenario preview`: plays some seeds, counts which faults take effect and which probes
// fire, and shows how the measurements spread.
#include "broker_core/base/probes.h"
#include "faults/fault_type.h"
#include "files/output.h"
#include "reports/history/json_fields.h"
#include "reports/results/results.h"
#include "reports/results/stored_members.h"
#include "scenarios/src/format/properties.h"
#include "sim/command/command_line.h"
#include "sim/findings/run_text.h"
#include "sim/runner/protocol.h"
#include "sim/selection/expectations.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

/// A scripted fault, or all random faults of one kind.
struct FaultPreview {
    std::string name;  // the id of the scripted fault, or the kind of the random ones
    bool is_scripted = true;
    reports::FaultSums sums = {};
    bool has_missed_target = false;
};

struct ProbePreview {
    std::string name;
    bool is_required = false;  // listed under `reaches`, so every seed must hit it
    std::uint64_t seeds = 0;   // that hit it
};

/// One measurement or expectation over all seeds.
struct Spread {
    SeedOutcome::Value first;
    std::vector<std::int64_t> values = {};
    std::uint64_t held = 0;
    std::uint64_t not_evaluated = 0;

    /// The lowest value, the median, the ninth decile and the highest, by nearest rank.
    [[nodiscard]] std::vector<std::string> texts() const {
        std::vector<std::int64_t> sorted = values;
        std::ranges::sort(sorted);
        std::vector<std::string> all;
        for (std::size_t const percent : {0U, 50U, 90U, 100U}) {
            std::size_t const rank = std::max<std::size_t>((sorted.size() * percent + 99) / 100, 1);
            all.push_back(sorted.empty() ? "-" : value_text(first.unit, sorted[rank - 1]));
        }
        return all;
    }
};

class Preview {
public:
    explicit Preview(const Scenario& scenario) : scenario_{scenario} {
        for (const std::string& name : scenario.expect.reaches) {
            probes_.push_back({name, true});
        }
        for (const std::string& name : scenario.expect.sometimes) {
            probes_.push_back({name, false});
        }
    }

    void add(const SeedOutcome& outcome) {
        const reports::SeedResult& result = outcome.result;
        sums_.add(result);
        add_faults(outcome.details.faults);
        auto const has_reached = [&](std::optional<broker::Probe> probe) {
            return probe &&
                   std::ranges::contains(result.probes, static_cast<std::uint32_t>(*probe));
        };
        for (ProbePreview& probe : probes_) {
            bool const is_hit = has_reached(broker::probe_named(probe.name)) ||
                                std::ranges::contains(outcome.details.notes, probe.name);
            probe.seeds += is_hit ? 1U : 0U;
        }
        for (const std::string& step : outcome.details.unstarted_steps) {
            ++unstarted_[step];
        }
        for (const SeedOutcome::Value& one : outcome.details.values) {
            auto row = std::ranges::find(spreads_, one.name,
                                         [](const Spread& of) { return of.first.name; });
            row = row == spreads_.end() ? spreads_.insert(row, {one}) : row;
            if (one.value) {
                row->values.push_back(*one.value);
            }
            row->held += one.outcome == Measured::Outcome::held ? 1U : 0U;
            row->not_evaluated += one.outcome == Measured::Outcome::not_evaluated ? 1U : 0U;
        }
        if (first_void_.empty() && result.verdict == "void" && !result.expected) {
            first_void_ = result.summary;
        }
        cut_off_ += result.events >= scenario_.run.max_events ? 1U : 0U;
        quorum_lost_ += has_reached(broker::Probe::quorum_lost) ? 1U : 0U;
        hashes_.insert(result.trace_hash);
    }

    /// Returns whether it has no warning.
    bool print(bool json) {
        find_warnings();
        json ? print_json_line(json_line()) : print_text(text());
        return warnings_.empty();
    }

private:
    void add_faults(const std::vector<SeedOutcome::Fault>& faults) {
        std::map<std::size_t, reports::FaultTally> tallies;  // by row
        for (const SeedOutcome::Fault& fault : faults) {
            const std::string& name = fault.is_scripted ? fault.id : fault.kind;
            auto row = std::ranges::find_if(faults_, [&](const FaultPreview& one) {
                return one.name == name && one.is_scripted == fault.is_scripted;
            });
            row = row == faults_.end() ? faults_.insert(row, {name, fault.is_scripted}) : row;
            row->has_missed_target |=
                fault.fate == ElementFate::no_target || fault.fate == ElementFate::refused;
            reports::FaultTally& tally = tallies[static_cast<std::size_t>(row - faults_.begin())];
            ++tally.scheduled;
            tally.effective += fault.fate == ElementFate::effective ? 1U : 0U;
            tally.fired +=
                fault.fate == ElementFate::effective || fault.fate == ElementFate::fired ? 1U : 0U;
        }
        for (const auto& [row, tally] : tallies) {
            faults_[row].sums.add(tally);
        }
    }

    template <class... Values>
    void warn_if(bool applies, const char* code, fmt::format_string<Values...> text,
                 Values&&... values) {
        if (applies) {
            warnings_.emplace_back(code, fmt::format(text, std::forward<Values>(values)...));
        }
    }

    /// Whether a fault that took effect could break the property.
    [[nodiscard]] bool is_threatened(const std::string& property) const {
        std::optional<std::string_view> const threats = threats_of(property);
        return !threats || std::ranges::any_of(sums_.faults, [&](const auto& of_kind) {
            const auto& [kind, sums] = of_kind;
            return sums.seeds_effective > 0 && threatens(fault_kind(kind), *threats);
        });
    }

    void find_warnings() {
        std::uint64_t const runs = sums_.seeds;
        for (const FaultPreview& row : faults_) {
            std::uint64_t const fired = row.sums.elements.fired;
            std::uint64_t const seeds = row.sums.seeds_effective;
            warn_if(seeds == 0, "SCN102", "{} never took effect: {}", row.name,
                    fired > 0 ? fmt::format("it fired {} times and changed nothing", fired)
                    : row.has_missed_target ? "it found no target, or the limits refused it"
                                            : "its trigger never occurred");
            bool const must_act =
                row.is_scripted &&
                std::ranges::none_of(scenario_.faults.script, [&](const auto& fault) {
                    return fault.id == row.name && fault.may_miss;
                });
            warn_if(must_act && seeds > 0 && seeds < runs, "SCN102",
                    "{} had no effect in {} of {} seeds, so those runs are void", row.name,
                    runs - seeds, runs);
        }
        for (const std::string& name : scenario_.expect.holds) {
            warn_if(scenario_.expect.kind == ExpectSpec::Kind::holds && !is_threatened(name),
                    "SCN108", "{} is vacuous: no fault that took effect could break it", name);
        }
        warn_if(sums_.acked == 0, "SCN103", "nothing was acknowledged in any seed");
        for (const auto& [name, is_required, seeds] : probes_) {
            warn_if(seeds == 0, "SCN104", "{} was never hit in {} seeds", name, runs);
            warn_if(is_required && seeds > 0 && seeds < runs, "SCN104",
                    "{} was missed in {} of {} seeds, so those runs are void", name, runs - seeds,
                    runs);
        }
        for (const Spread& row : spreads_) {
            warn_if(row.first.is_expected && row.not_evaluated > 0, "SCN108",
                    "{} was never evaluated in {} of {} seeds; `run` says why", row.first.name,
                    row.not_evaluated, runs);
        }
        warn_if(cut_off_ * 100 > runs, "SCN105", "{} of {} seeds reached the event limit", cut_off_,
                runs);
        warn_if(runs > 1 && hashes_.size() == 1, "SCN106", "every seed has the same trace hash");
        for (const auto& [step, times] : unstarted_) {
            warn_if(times == runs, "SCN112", "step {} never began: its trigger never occurred",
                    step);
        }
        warn_if(warnings_.empty() && !first_void_.empty(), "SCN113",
                "{} of {} seeds are void, for instance: {}", sums_.voided, runs, first_void_);
    }

    [[nodiscard]] std::string text() const {
        auto const percent = [&](std::uint64_t seeds) { return seeds * 100 / sums_.seeds; };
        std::string text = fmt::format("{}: {} seeds: {} pass, {} fail, {} void, {} inconclusive\n",
                                       scenario_.name, sums_.seeds, sums_.passed, sums_.failed,
                                       sums_.voided, sums_.inconclusive);
        if (!faults_.empty()) {
            text += fmt::format("{:<24} {:>7} {:>9} {:>7} {:>9}  {}\n", "fault", "seeds", "planned",
                                "fired", "effective", "effective in");
        }
        for (const FaultPreview& row : faults_) {
            const reports::FaultTally& all = row.sums.elements;
            text += fmt::format("{:<24} {:>7} {:>9} {:>7} {:>9}  {} % of seeds\n",
                                row.name + (row.is_scripted ? "" : " (drawn)"), row.sums.seeds,
                                all.scheduled, all.fired, all.effective,
                                percent(row.sums.seeds_effective));
        }
        for (const ProbePreview& row : probes_) {
            text +=
                fmt::format("probe {:<32} hit in {} % of seeds\n", row.name, percent(row.seeds));
        }
        text += fmt::format(
            "a leader lost its quorum in {} % of seeds; {} messages acknowledged, {} per virtual "
            "second\n",
            percent(quorum_lost_), sums_.acked,
            sums_.acked / std::max<std::int64_t>(1, sums_.virtual_ns / second_ns));
        constexpr auto columns = "{:<26} {:>11}\n";
        text += fmt::format(columns, "measured",
                            fmt::join(std::array{"lowest", "median", "9 of 10", "highest"}, " "));
        for (const Spread& row : spreads_) {
            if (row.first.is_expected) {
                text +=
                    fmt::format("{}: held in {} % of seeds\n", row.first.name, percent(row.held));
            }
            if (!row.values.empty() && row.first.unit != MeasureUnit::brokers) {
                text += fmt::format(columns, row.first.is_expected ? "" : row.first.name,
                                    fmt::join(row.texts(), " "));
            }
        }
        for (const auto& [code, warning] : warnings_) {
            text += fmt::format("warning[{}]: {}\n", code, warning);
        }
        return text;
    }

    [[nodiscard]] std::string json_line() const {
        using Json = nlohmann::ordered_json;
        Json json = {{"v", 1},
                     {"type", "preview"},
                     {"scenario", scenario_.name},
                     {"runs", sums_.seeds},
                     {"pass", sums_.passed},
                     {"fail", sums_.failed},
                     {"void", sums_.voided},
                     {"inconclusive", sums_.inconclusive},
                     {"cut_off", cut_off_},
                     {"quorum_lost", quorum_lost_},
                     {"acked", sums_.acked},
                     {"virtual_ns", sums_.virtual_ns},
                     {"faults", Json::array()},
                     {"probes", Json::array()},
                     {"warnings", Json::array()}};
        for (const auto& [name, is_scripted, sums, has_missed_target] : faults_) {
            json["faults"].push_back({{"name", name},
                                      {"scripted", is_scripted},
                                      {"seeds", sums.seeds},
                                      {"scheduled", sums.elements.scheduled},
                                      {"fired", sums.elements.fired},
                                      {"effective", sums.elements.effective},
                                      {"effective_seeds", sums.seeds_effective}});
        }
        for (const ProbePreview& row : probes_) {
            json["probes"].push_back({{"name", row.name}, {"seeds", row.seeds}});
        }
        for (const Spread& row : spreads_) {
            Json& added =
                json[row.first.is_expected ? "expectations" : "measurements"].emplace_back(
                    Json{{"name", row.first.name}});
            for (const auto& [key, text] :
                 std::views::zip(std::array{"lowest", "median", "p90", "highest"}, row.texts())) {
                added[key] = text;
            }
            added[row.first.is_expected ? "held" : "seeds"] =
                row.first.is_expected ? row.held : row.values.size();
        }
        for (const auto& [code, warning] : warnings_) {
            json["warnings"].push_back({{"code", code}, {"text", warning}});
        }
        return reports::json_text(json);
    }

    const Scenario& scenario_;
    reports::ChunkResult sums_;
    std::vector<FaultPreview> faults_;
    std::vector<ProbePreview> probes_;
    std::vector<Spread> spreads_;
    std::map<std::string, std::uint64_t> unstarted_;  // by step: the seeds in which it never began
    std::set<std::uint64_t> hashes_;
    std::string first_void_;         // the reason of the first unexpected void run
    std::uint64_t cut_off_ = 0;      // runs that reached the event limit
    std::uint64_t quorum_lost_ = 0;  // runs in which a leader lost its quorum
    std::vector<std::pair<std::string, std::string>> warnings_;  // code and text
};

/// Returns inconclusive if it warns: a fault or probe that never happened tests nothing.
ExitCode preview(const LoadedScenario& loaded, std::uint64_t count, bool json, Runner& runner) {
    std::optional<SeedRequest> request = request_for(loaded);
    if (!request) {
        return ExitCode::unsupported;
    }
    request->wanted = {.details = true, .survey = true, .text = !json};
    std::vector<std::uint64_t> const seeds = seeds_of(loaded.scenario, std::nullopt, count);
    auto const request_at = [&](std::uint64_t place) {
        request->seed = seeds[place];
        return *request;
    };
    Preview counts{loaded.scenario};
    std::optional<SeedOutcome> first_failure;
    runner.in_order(
        loaded.scenario.name, count, request_at, [&](std::uint64_t place, SeedOutcome& outcome) {
            require_result(request_at(place), outcome);
            counts.add(outcome);
            if (!first_failure && outcome.result.verdict == "fail" && !outcome.result.expected) {
                first_failure = outcome;
            }
            return true;
        });
    bool const is_sound = counts.print(json);
    if (first_failure && !json) {
        request->seed = first_failure->result.seed;
        say(runner.report(*request, *first_failure, "").text);
    }
    return is_sound ? ExitCode::ok : ExitCode::inconclusive;
}

}  // namespace

void add_preview_command(CommandLine& line) {
    static std::string name;
    static Selection selection;
    static RunnerOptions options;
    static std::uint64_t seeds = 50;
    auto const run = [] {
        selection.names = {scenario_file(name)};
        Runner runner{options};
        ExitCode code = ExitCode::ok;
        for_each_selected(selection, [&](const LoadedScenario& child) {
            if (seeds == 0) {
                fail_with(ExitCode::nothing_ran, "zero seeds: nothing to preview");
            }
            code = worse(code, preview(child, seeds, selection.json, runner));
        });
        return code;
    };
    CLI::App& command = line.add("preview",
                                 "count how often each fault took effect, and show how "
                                 "measurements spread; exit 6 if some part tests nothing",
                                 run, line.get_subcommand("scenario"));
    command.add_option("scenario", name, "file or name")->required();
    command.add_option("--seeds", seeds, "number of seeds")
        ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000}))
        ->capture_default_str();
    add_plant(command, selection);
    add_runner_options(command, options, options);
    command.add_flag("--json", selection.json, "one JSON object on stdout");
}

}  // namespace brokersim
