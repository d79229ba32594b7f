// Names, plays and visits the states of a log.
#include "sim/enumerate/log_enumeration.h"

#include "broker_core/base/hash.h"
#include "sim/engine/check_tripped.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>

namespace brokersim::enumeration {
namespace {

constexpr std::string_view fate_letters = "01cbzg";  // by UnitFate

/// The result of a recovery that runs to its end, and of the start after it.
struct Outcome {
    Found found;
    std::optional<Judgement> next_start;

    static Outcome of(LogMachine& machine) {
        Outcome outcome{machine.recover(LogMachine::to_the_end), {}};
        if (outcome.found.refusal.empty()) {
            outcome.next_start = machine.judge_next_start();
        }
        return outcome;
    }
    /// allowed: by the promises before the crash.
    [[nodiscard]] std::optional<Judgement> judge(const LogModel& allowed) const {
        return allowed.judge(found).or_else([this] { return next_start; });
    }
    friend bool operator==(const Outcome&, const Outcome&) = default;
};

class LogEnumeration {
public:
    LogEnumeration(const LogPlan& plan, Nested nested) : plan_{plan}, nested_{nested} {}

    LogReport run() && {
        for (std::size_t event = 0; event <= plan_.events; ++event) {
            ++report_.crash_points;
            std::unique_ptr<LogMachine> const writer = write_until(event);
            visit_power_losses(*writer);
            visit_process_crashes(*writer);
        }
        report_.findings =
            std::move(findings_).shrink([this](const LogState& one) { return play(plan_, one); });
        return std::move(report_);
    }

private:
    using Code = std::string_view;  // of a finding; empty: none
    /// Makes a machine on which the crash has just happened.
    using Crashed = std::function<std::unique_ptr<LogMachine>()>;

    [[nodiscard]] std::unique_ptr<LogMachine> write_until(std::size_t event) const {
        auto machine = std::make_unique<LogMachine>(plan_);
        machine->write(event);
        return machine;
    }

    void visit_power_losses(LogMachine& writer) {
        if (std::exchange(promises_, writer.model().promises()) != writer.model().promises()) {
            codes_.clear();
        }
        CrashImages images = writer.cut_power();
        bool is_sampled = false;
        images.visit(CrashImages::Which::all, [&](bool is_shaped) {
            count(images.hash());
            is_sampled = is_sampled || images.is_sampled();
            report_.most_units = std::max(report_.most_units, images.unsynced_sectors());
            bool const nests = nested_ == Nested::all || (nested_ == Nested::shaped && is_shaped);
            LogState state{{Crash{writer.events(), images.survivors()}}};
            auto const [known, is_new] = codes_.try_emplace({images.hash(), nests});
            Code& code = known->second;
            if (is_new) {
                code = code_of(outcome_of(writer, images), writer.model());
            }
            if (is_new && nests && code.empty()) {
                code = crash_recovery([&] { return writer.boot_from(images); }, writer, state);
            }
            note(code, state);
        });
        report_.sampled_crash_points += is_sampled ? 1U : 0U;
    }

    /// These states use no cache: a disk with the same bytes differs in which of them are durable.
    void visit_process_crashes(const LogMachine& writer) {
        std::vector<std::uint32_t> const ways = write_until(writer.events())->kill({});
        std::vector<std::uint32_t> progress(ways.size());
        Crashed const crashed = [&] {
            std::unique_ptr<LogMachine> machine = write_until(writer.events());
            machine->kill(progress);
            return machine;
        };
        do {
            count(writer.events());
            LogState state{{Crash{writer.events(), std::nullopt, progress}}};
            Code code = code_of(recover(*crashed()), writer.model_in_cache());
            if (code.empty() && nested_ != Nested::none) {
                code = crash_recovery(crashed, writer, state);
            }
            note(code, state);
        } while (count_up(progress, ways));
    }

    /// Cuts the power at each turning point of a recovery. At the first finding, adds that crash to
    /// `state`.
    Code crash_recovery(const Crashed& crashed, const LogMachine& writer, LogState& state) {
        std::unique_ptr<LogMachine> const whole = crashed();
        whole->recover(LogMachine::to_the_end);
        for (std::size_t const event : whole->turning_points()) {
            ++report_.nested_crash_points;
            std::unique_ptr<LogMachine> const machine = crashed();
            machine->recover(event);
            const LogModel& allowed = (machine->has_opened() ? *machine : writer).model();
            CrashImages images = machine->cut_power();
            Code code;
            const Outcome* judged = nullptr;
            images.visit(CrashImages::Which::shaped, [&](bool) {
                count(images.hash());
                ++report_.nested;
                const Outcome& outcome = outcome_of(*machine, images);
                if (code.empty() && std::exchange(judged, &outcome) != &outcome) {
                    code = code_of(outcome, allowed);
                    if (!code.empty()) {
                        state.crashes.push_back(Crash{event, images.survivors()});
                    }
                }
            });
            if (!code.empty()) {
                return code;
            }
        }
        return {};
    }

    const Outcome& outcome_of(const LogMachine& machine, const CrashImages& images) {
        auto const [known, is_new] = outcomes_by_image_.try_emplace(images.hash());
        if (is_new) {
            known->second = &recover(*machine.boot_from(images));
        }
        return *known->second;
    }

    const Outcome& recover(LogMachine& machine) {
        Outcome outcome = Outcome::of(machine);
        ++report_.distinct;
        report_.recoveries += outcome.found.refusal.empty() ? 2U : 1U;
        auto const known = std::ranges::find(outcomes_, outcome);
        return known != outcomes_.end() ? *known : outcomes_.emplace_front(std::move(outcome));
    }

    static Code code_of(const Outcome& outcome, const LogModel& allowed) {
        std::optional<Judgement> const judgement = outcome.judge(allowed);
        return judgement ? judgement->code : Code{};
    }
    void count(std::uint64_t hash) {
        ++report_.visited;
        report_.hash = broker::fold64(report_.hash, hash);
    }
    void note(Code code, const LogState& state) {
        if (!code.empty()) {
            findings_.add(code, state);
        }
    }

    const LogPlan& plan_;
    Nested nested_;
    LogReport report_;
    Findings<LogState> findings_;
    std::deque<Outcome> outcomes_;  // all different ones, newest first
    /// Two images with the same 64-bit hash count as one. With ten million images that happens once
    /// in 370,000 enumerations.
    std::map<std::uint64_t, const Outcome*> outcomes_by_image_;
    /// By the hash of an image, and by whether its recovery was crashed too. Valid for `promises_`.
    std::map<std::pair<std::uint64_t, bool>, Code> codes_;
    std::uint64_t promises_ = 0;
};

}  // namespace

LogReport enumerate_log(const LogPlan& plan, Nested nested) {
    TripOnCheck const trip;
    return LogEnumeration{plan, nested}.run();
}

std::optional<Played> play(const LogPlan& plan, const LogState& state) {
    TripOnCheck const trip;
    Played played;
    auto machine = std::make_unique<LogMachine>(plan, &played.story);
    LogModel durable;
    LogModel allowed;
    for (const Crash& crash : state.crashes) {
        bool const is_first = &crash == &state.crashes.front();
        if (is_first) {
            machine->write(crash.event);
        } else if (!machine->recover(crash.event).refusal.empty()) {
            return std::nullopt;
        }
        if (machine->events() < crash.event) {
            return std::nullopt;
        }
        durable = is_first || machine->has_opened() ? machine->model() : durable;
        allowed = crash.power ? durable : machine->model_in_cache();
        played.story.emplace_back(crash.power ? "power fails here:" : "the process dies here:");
        if (crash.power) {
            CrashImages images = machine->cut_power();
            if (!images.select(*crash.power)) {
                return std::nullopt;
            }
            for (const std::string& line : images.describe()) {
                played.story.push_back("        " + line);
            }
            machine = machine->boot_from(images);
        } else if (!std::ranges::equal(crash.progress, machine->kill(crash.progress),
                                       std::less{})) {
            return std::nullopt;
        }
        played.story.emplace_back("the log recovers:");
    }
    if (std::optional<Judgement> const judgement = Outcome::of(*machine).judge(allowed)) {
        played.code = judgement->code;
        played.text = judgement->text;
    }
    return played;
}

// ---------------------------------------------------------------------------------------------
// States

std::string LogState::text() const {
    std::string text;
    for (const Crash& crash : crashes) {
        text += fmt::format("{}e{}.", text.empty() ? "" : "+", crash.event);
        if (!crash.power) {
            text += fmt::format("process.f{}", fmt::join(crash.progress, "-"));
            continue;
        }
        text += "power.u";
        for (UnitFate const fate : crash.power->units) {
            text += fate_letters[static_cast<std::size_t>(fate)];
        }
        text += crash.power->grown ? ".s1.n" : ".s0.n";
        for (bool const survives : crash.power->names) {
            text += survives ? '1' : '0';
        }
    }
    return text;
}

std::optional<LogState> LogState::parse(std::string_view name) {
    LogState state;
    for (std::string_view const part : split(name, '+')) {
        std::vector<std::string_view> fields = split(part, '.');
        fields.resize(5);
        Crash& crash = state.crashes.emplace_back(Crash{number_in(after_letter(fields[0])), {}});
        if (fields[1] == "process" && state.crashes.size() == 1) {
            for (std::string_view const number : split(after_letter(fields[2]), '-')) {
                crash.progress.push_back(number_in(number));
            }
            continue;
        }
        crash.power = Survivors{{}, fields[3] == "s1", {}};
        for (char const letter : after_letter(fields[2])) {
            crash.power->units.push_back(static_cast<UnitFate>(
                fate_letters.contains(letter) ? fate_letters.find(letter) : 0));
        }
        for (char const digit : after_letter(fields[4])) {
            crash.power->names.push_back(digit == '1');
        }
    }
    bool const is_valid = !name.empty() && state.crashes.size() <= 2 && state.text() == name;
    return is_valid ? std::optional{state} : std::nullopt;
}

std::vector<LogState> LogState::simpler() const {
    std::vector<LogState> states{LogState{{crashes.front()}}};
    for (std::size_t at = 0; at < crashes.size(); ++at) {
        auto const copy = [&]() -> Crash& { return states.emplace_back(*this).crashes[at]; };
        const Crash& crash = crashes[at];
        for (std::size_t i = 0; i < crash.progress.size(); ++i) {
            copy().progress[i] = 0;
            copy().progress[i] = std::min(crash.progress[i], 1U);
        }
        if (crash.power) {
            for (std::size_t i = 0; i < crash.power->units.size(); ++i) {
                copy().power->units[i] = UnitFate::lost;
                copy().power->units[i] = std::min(crash.power->units[i], UnitFate::kept);
            }
            for (std::size_t i = 0; i < crash.power->names.size(); ++i) {
                copy().power->names[i] = false;
            }
            copy().power->grown = true;
        }
    }
    std::erase(states, *this);
    return states;
}

}  // namespace brokersim::enumeration
