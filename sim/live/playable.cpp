// Checks the plan, the tuning, the topics and the clients of a run for what cannot be played live.
#include "sim/live/playable.h"

#include "broker_core/base/probes.h"
#include "broker_core/posix/topic_flag.h"
#include "faults/fault_type.h"
#include "scenarios/src/format/properties.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

/// The events, besides probes, that a live run can observe.
constexpr std::array<std::string_view, 10> visible_events = {
    "node_up",   "node_down",        "node_recovered", "fault_started",   "fault_ended",
    "step_done", "producer_expired", "member_joining", "member_assigned", "offsets_committed"};

/// Probes that clients can observe too, as long as the trigger names no particular broker.
constexpr std::array<std::string_view, 2> answers = {"ack_sent", "ack_all_sent"};

template <std::size_t N, class T>
bool contains(const std::array<T, N>& all, const T& one) {
    return std::find(all.begin(), all.end(), one) != all.end();
}

bool is_visible(const Trigger& trigger, LivePlace place) {
    if (trigger.kind != Trigger::Kind::when) {
        return true;
    }
    if (trigger.partition) {
        return false;
    }
    std::string_view const event = trigger.event;
    return contains(visible_events, event) || (contains(answers, event) && !trigger.target) ||
           (broker::probe_named(event).has_value() && place == LivePlace::local);
}

/// Whether only clients observe the event, so that the broker on which it happened is unknown.
bool hides_source(std::string_view event, LivePlace place) {
    return event == "producer_expired" || (contains(answers, event) && place != LivePlace::local);
}

bool is_seen_role(const Target& of) {
    TargetKind const target = of.kind;
    return std::ranges::all_of(of.parts, is_seen_role) && target != TargetKind::candidate &&
           target != TargetKind::learner && target != TargetKind::lagging &&
           target != TargetKind::tiebreaker && target != TargetKind::former_leader;
}

bool names_offsets(std::string_view text) {
    return text.find(fmt::format("{}/0", offsets_topic_name)) != std::string_view::npos;
}

bool names_offsets(const std::optional<Target>& target) {
    return target && names_offsets(target->text);
}

/// Whether the fault needs to know more about the partition of offsets than its leader.
bool needs_offsets(const Element& element) {
    auto const in_group = [](const std::vector<Target>& targets) {
        return std::ranges::any_of(targets,
                                   [](const Target& one) { return names_offsets(one.text); });
    };
    return names_offsets(element.target.text) || names_offsets(element.text(arg::partition)) ||
           names_offsets(element.trigger.target) || std::ranges::any_of(element.groups, in_group) ||
           (element.kind->has(Trait::asks_leader) &&
            element.target.kind == TargetKind::coordinator);
}

constexpr std::string_view hidden_offsets =
    "a live run sees no partition of offsets, only coordinator(GROUP)";

/// Why the fault cannot be played, whatever its arguments.
std::optional<LiveFit::Gap> gap_of(const Element& element, const RunConfig& config,
                                   LivePlace place) {
    std::string const kind{element.kind->name};
    if (element.kind->live == Live::nowhere) {
        return {{kind, element.kind->has(Trait::asks_leader)
                           ? "brokerd takes no such request"
                           : "only a simulated machine does that on request"}};
    }
    if (element.kind->live == Live::own_brokers && place != LivePlace::local) {
        return {{kind, "only for brokers that this program starts"}};
    }
    if (element.only != 0) {
        return {{"only", "a proxy does not know the kinds of messages"}};
    }
    if (!is_seen_role(element.target) ||
        (element.target.kind == TargetKind::source && hides_source(element.trigger.event, place))) {
        return {{"roles", "nothing outside shows which broker is " + element.target.text}};
    }
    if (!is_visible(element.trigger, place)) {
        return {{"events", "nothing outside shows the event " + element.trigger.event}};
    }
    if (!config.members.empty() && needs_offsets(element)) {
        return {{"offsets_topic", std::string{hidden_offsets}}};
    }
    return std::nullopt;
}

class Adapter {
public:
    Adapter(Adapted& adapted, LivePlace place, const std::vector<std::string>& without)
        : adapted_{adapted}, place_{place}, without_{without} {}

    void take_plan() {
        for (Element& element : std::exchange(adapted_.config.plan, {})) {
            LiveFit fit{element, adapted_.config, gap_of(element, adapted_.config, place_)};
            if (!fit.impossible && element.kind->fit != nullptr) {
                element.kind->fit(fit);
            }
            std::string const name = fmt::format("fault \"{}\"", element.id);
            if (fit.impossible) {
                meet({fit.impossible->word,
                      fmt::format("{} ({}): {}", name, element.kind->name, fit.impossible->text)});
                adapted_.lacks_faults = true;
                continue;
            }
            if (fit.weaker) {
                meet({fit.weaker->word, name + ": " + fit.weaker->text});
            }
            if (!fit.note.empty()) {
                note(name + fit.note);
            }
            if (element.trigger.kind == Trigger::Kind::arm &&
                element.trigger.on != ArmOn::recovery && element.trigger.on != ArmOn::shutdown) {
                note(name +
                     " waits for a request that is not answered yet: nothing outside shows what "
                     "the disk does");
            }
            adapted_.config.plan.push_back(std::move(element));
        }
        adapted_.lacks_faults = adapted_.lacks_faults && adapted_.obstacles.empty();
    }
    void take_steps() {
        for (StepConfig& step : adapted_.config.steps) {
            if (!is_visible(step.trigger, place_)) {
                meet({"events", fmt::format("step \"{}\": nothing outside shows the event {}",
                                            step.id, step.trigger.event)});
                step.trigger.event = is_condition(step.trigger.event) ? "" : step.trigger.event;
            }
        }
    }
    /// Keeps those that clients can see, and whose fault is played.
    void take_expectations() {
        RunConfig& config = adapted_.config;
        std::erase_if(config.expectations, [&](const Expectation& one) {
            auto const is_played = [&](const Cue& cue) {
                return cue.id.empty() || std::ranges::contains(config.plan, cue.id, &Element::id) ||
                       std::ranges::contains(config.steps, cue.id, &StepConfig::id);
            };
            bool const has_fault = is_played(one.after) && is_played(one.until_cue);
            const Condition& right = one.condition.other ? *one.condition.other : one.condition;
            bool const is_seen = is_seen_by_clients(one.condition.row->measure) &&
                                 is_seen_by_clients(right.row->measure) &&
                                 !one.condition.is_mixed() && !names_offsets(one.condition.text) &&
                                 !one.after.condition && !one.then.condition &&
                                 !one.until_cue.condition;
            if (!is_seen || !has_fault) {
                note(fmt::format("not judged, because {}: {}",
                                 is_seen ? "its fault is left out" : "no client sees it",
                                 one.text()));
            }
            return !is_seen || !has_fault;
        });
    }
    /// Hides the offsets topic from the run, which must neither write nor read it.
    void take_groups() {
        RunConfig& config = adapted_.config;
        if (!std::exchange(config.offsets_partition, std::nullopt)) {
            return;
        }
        if (place_ == LivePlace::local) {
            auto const topic =
                std::ranges::find(config.topics, offsets_topic_name, &broker::TopicConfig::name);
            flag("--topic", broker::posix::topic_text(*topic));
            config.topics.erase(topic);
        }
        for (StepConfig& step : config.steps) {
            if (names_offsets(step.trigger.target)) {
                meet({"offsets_topic", fmt::format("step \"{}\": {}", step.id, hidden_offsets)});
                step.trigger.target.reset();
            }
            step.via.reset();
        }
        if (std::ranges::count(config.members, MemberClient::java, &MemberConfig::client) > 0) {
            note(
                "members run librdkafka; member_client only decides when they commit "
                "automatically");
        }
    }
    void take_topics() {
        const broker::BrokerTuning& usual = adapted_.config.tuning.broker;
        for (broker::TopicConfig& topic : adapted_.config.topics) {
            if (topic.retention_bytes == 0) {
                topic.retention_bytes = usual.retention_bytes;
            }
            if (topic.retention_time == Duration{}) {
                topic.retention_time = usual.retention_time;
            }
            if (place_ != LivePlace::local && !std::exchange(topic.replicas, {}).empty()) {
                meet({"replicas",
                      fmt::format("topic {}: the cluster places its replicas itself", topic.name)});
            }
            if (topic.first_offset != broker::Offset{}) {
                meet({"first_offset",
                      fmt::format("topic {}: topics of a live run begin at offset 0", topic.name)});
                topic.first_offset = broker::Offset{};
            }
        }
    }
    void take_knobs(const TuningSpec& tuning) {
        constexpr std::uint64_t least = 1U << 20U;  // the smallest segment that brokerd accepts
        const broker::WalTuning& wal = adapted_.config.tuning.wal;
        for (const TuningSpec::Knob& knob : tuning.knobs) {
            if (knob.name == "wal.segment_bytes") {
                if (wal.segment_bytes < least) {
                    note("wal.segment_bytes is 1MiB, the least that brokerd accepts");
                }
            } else if (!knob.name.starts_with("partition.retention_")) {
                // Retention needs no note: it is applied as a topic setting.
                note(fmt::format("{} keeps the value that brokerd has", knob.name));
            }
        }
        flag("--segment-bytes", std::to_string(std::max(wal.segment_bytes, least)));
        constexpr std::array durabilities = {"fsync", "write_cache", "none"};
        flag("--durability", durabilities[static_cast<std::size_t>(wal.durability)]);
        if (!adapted_.config.tuning.broker.strict_unknown_producer) {
            adapted_.flags.emplace_back("--any-first-sequence");
        }
    }
    /// Adds a note for each workload setting that only simulated clients support, if any seed can
    /// draw it.
    void take_clients(const WorkloadSpec& workload) {
        for (StepConfig& step : adapted_.config.steps) {
            if (place_ != LivePlace::local && !std::exchange(step.to, "").empty()) {
                note(fmt::format("step \"{}\" writes to all partitions of the topic", step.id));
            }
        }
        auto const has_contact = [](const StepSpec& step) { return step.via.has_value(); };
        std::pair<bool, const char*> const differences[] = {
            {workload.retry_budget.largest() > 0, "producers have no retry budget"},
            {workload.pause_for.largest() > 0, "producers never pause"},
            {workload.first_sequence.largest() > 0, "producers begin at sequence 0"},
            {workload.flavour.largest() > 0, "producers have the flavour of librdkafka"},
            {workload.partitions_per_request.largest() > 1,
             "librdkafka chooses the partitions of a request"},
            {workload.reread_after.largest() > 0, "consumers never start over"},
            {workload.reader_stops_at.has_value(), "consumers do not stop early"},
            {workload.read_via || std::ranges::any_of(workload.steps, has_contact),
             "clients may contact any broker first"},
            {workload.mixed_versions.largest() > 0, "clients use the versions of librdkafka"},
            {workload.sloppy.largest() > 0, "clients send what librdkafka sends"},
            {workload.lookup_every.largest() > 0, "no client looks up offsets"}};
        for (const auto& [applies, text] : differences) {
            if (applies) {
                note(text);
            }
        }
    }
    void note(const std::string& text) {
        if (std::find(adapted_.notes.begin(), adapted_.notes.end(), text) == adapted_.notes.end()) {
            adapted_.notes.push_back(text);
        }
    }

private:
    void flag(const char* name, const std::string& value) {
        adapted_.flags.insert(adapted_.flags.end(), {name, value});
    }
    void meet(const Obstacle& obstacle) {
        bool const waived = std::any_of(
            without_.begin(), without_.end(),
            [&](const std::string& word) { return word == obstacle.word || word == "simulated"; });
        if (waived) {
            note("left out: " + obstacle.text);
        } else {
            adapted_.obstacles.push_back(obstacle);
        }
    }

    Adapted& adapted_;
    LivePlace place_;
    const std::vector<std::string>& without_;
};

}  // namespace

Adapted adapt_to_machines(const Scenario& scenario, RunConfig config, LivePlace place,
                          const std::vector<std::string>& without) {
    Adapted adapted{std::move(config), {}, {}, {}};
    Adapter adapter{adapted, place, without};
    std::erase_if(adapted.config.topics,  // an administrator would create these during the run
                  [](const broker::TopicConfig& topic) { return topic.created_later; });
    adapter.take_groups();
    adapter.take_plan();
    adapter.take_steps();
    adapter.take_topics();
    adapter.take_expectations();
    if (place == LivePlace::local) {
        adapter.take_knobs(scenario.tuning);
    } else if (!scenario.tuning.knobs.empty()) {
        adapter.note("the brokers keep their own tuning");
    }
    if (adapted.config.heal == HealMode::core) {
        adapter.note("all brokers heal, not only a majority");
    }
    adapter.take_clients(scenario.workload);
    adapted.config.heal = HealMode::all;
    adapted.config.lookup_every = Duration{};
    return adapted;
}

}  // namespace brokersim
