// Draws a run: first every value that is drawn once per run, then the plan of faults.
#include "broker_core/base/hash.h"
#include "faults/fault_type.h"
#include "scenarios/src/draw/draw_streams.h"
#include "scenarios/src/draw/vary.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

namespace brokersim {
namespace {

// In a swarm, a quarter of the knobs that the scenario does not set get an unusual value.
constexpr std::uint64_t one_knob_in = 4;

using key_tables::Pass;

/// Draws the value of one scenario key, from the random stream named by the key's JSON pointer.
class KeyDrawer final : public key_tables::Drawer {
public:
    KeyDrawer(Draws& draws, std::string_view object, const KeyRow& row, std::uint64_t entity)
        : draws_{&draws}, object_{object}, row_{&row}, entity_{entity} {}

    std::int64_t draw(const Distribution& from) override {
        return draws_->value(object_, *row_, from, entity_);
    }

private:
    Draws* draws_;
    std::string_view object_;
    const KeyRow* row_;
    std::uint64_t entity_;
};

/// Fills `config` from `spec`: draws or copies each key of `table` that is bound to a field of
/// `config` and belongs to the drawing stage `pass`. object: the JSON pointer of `spec`. entity:
/// the index of the broker or producer.
template <class Spec, class Config>
void draw_keys(Draws& draws, std::string_view object, const key_tables::Table<Spec>& table,
               const Spec& spec, Config& config, std::uint64_t entity = 0,
               Pass pass = Pass::usual) {
    for (const key_tables::Key<Spec>& row : table.keys) {
        if (row.config_type == &key_tables::type_tag<Config> && row.pass == pass) {
            KeyDrawer drawer{draws, object, row, entity};
            row.draw(drawer, spec, &config);
        }
    }
}

/// Draws and returns a scenario key that is not bound to a field of the RunConfig.
std::int64_t draw_key(Draws& draws, std::string_view place, std::string_view key,
                      const Distribution& from, std::uint64_t entity = 0) {
    std::string object = "/" + std::string{place};
    std::ranges::replace(object, '.', '/');
    return draws.value(object, *find_key(place, key), from, entity);
}

void draw_topics(Draws& draws, const ClusterSpec& cluster, RunConfig& run) {
    for (const TopicSpec& spec : cluster.topics) {
        broker::TopicConfig topic{.replication_factor = run.system == nullptr ? 3 : run.brokers};
        draw_keys(draws, "/cluster/topics/" + spec.name, key_tables::topic_keys, spec, topic);
        topic.replication_factor = std::min(topic.replication_factor, run.brokers);
        topic.min_insync_replicas = std::min(topic.min_insync_replicas, topic.replication_factor);
        for (const std::vector<std::uint32_t>& list : spec.replicas) {
            topic.replicas.emplace_back(list.begin(), list.end());
        }
        run.topics.push_back(std::move(topic));
    }
}

/// The numbers that the network gives the brokers or clients of a member of a zone.
std::vector<std::uint32_t> members_named(const Target& target, const RunConfig& run) {
    auto const consumers = static_cast<std::uint32_t>(run.brokers + run.producers.size());
    std::uint32_t const members = consumers + run.consumers;
    if (target.kind == TargetKind::node || target.kind == TargetKind::client) {
        return {(target.kind == TargetKind::node ? 0
                 : target.consumer               ? consumers
                                                 : run.brokers) +
                target.number - 1};
    }
    std::vector<std::uint32_t> all;
    if (target.kind == TargetKind::clients) {
        all.append_range(std::views::iota(run.brokers, members));
    }
    for (std::uint32_t i = 0, number = 0; i < run.members.size(); ++i) {
        if (target.kind == TargetKind::clients ||
            (run.groups[run.members[i].group].name == target.id &&
             (++number == target.number || target.number == 0))) {
            all.push_back(members + i);
        }
    }
    return all;
}

/// Call it after the clients are drawn.
void draw_zones(Draws& draws, const ClusterSpec& cluster, RunConfig& run) {
    std::set<std::uint32_t> placed;  // a client that two zones name is in the first
    for (const ZoneSpec& spec : cluster.zones) {
        Zone& zone = run.zones.emplace_back(spec.name);
        for (const Target& target : spec.members) {
            std::ranges::copy_if(
                members_named(target, run), std::back_inserter(zone.members),
                [&](std::uint32_t member) { return placed.insert(member).second; });
        }
        std::ranges::sort(zone.members);
    }
    if (auto const count =
            std::min(run.brokers, static_cast<std::uint32_t>(draw_key(
                                      draws, "cluster", "zone_count", cluster.zone_count)));
        count > 0) {
        std::vector<std::uint32_t> const clients =
            members_named(plain_target(TargetKind::clients), run);
        for (std::uint32_t i = 0; i < count; ++i) {
            Zone& zone = run.zones.emplace_back(numbered_zone(i));
            zone.members.append_range(
                std::views::iota((i * run.brokers + count - 1) / count,
                                 ((i + 1) * run.brokers + count - 1) / count));
            zone.members.append_range(clients | std::views::drop(i) | std::views::stride(count));
        }
    }
    if (run.zones.empty()) {
        run.zone_latency = {};
        return;
    }
    std::vector<std::uint32_t> of_brokers(run.brokers);
    for (std::uint32_t i = 0; i < run.zones.size(); ++i) {
        for (std::uint32_t const member : run.zones[i].members) {
            if (member < run.brokers) {
                of_brokers[member] = i;
            }
        }
    }
    for (std::uint32_t first = 0; broker::TopicConfig& topic : run.topics) {
        if (topic.replicas.empty() && run.system == nullptr) {
            topic.replicas = broker::spread_over_zones(of_brokers, topic.replication_factor);
            // Otherwise n1 would lead the first partition of every topic.
            std::ranges::rotate(topic.replicas, topic.replicas.begin() + first % run.brokers);
        }
        first += topic.partitions;
    }
}

/// Draws the clocks of all brokers. Equal rates would make all timers fire together and hide split
/// votes, so a rate that another broker has is raised by one part per million.
void draw_clocks(Draws& draws, const ClusterSpec& cluster, RunConfig& run) {
    draw_keys(draws, "/cluster/clocks", key_tables::clock_keys, cluster, run);
    for (std::uint32_t i = 0; i < run.brokers; ++i) {
        NodeClock clock;
        draw_keys(draws, "/cluster/clocks", key_tables::clock_keys, cluster, clock, i);
        auto const taken = [&] {
            return std::any_of(run.clocks.begin(), run.clocks.end(), [&](const NodeClock& other) {
                return other.drift_ppm == clock.drift_ppm;
            });
        };
        while (taken()) {
            ++clock.drift_ppm;
        }
        run.clocks.push_back(clock);
    }
}

void draw_starts(Draws& draws, const ClusterSpec& cluster, RunConfig& run) {
    draw_keys(draws, "/cluster/start", key_tables::start_keys, cluster, run);
    std::vector<std::uint32_t> order;
    for (std::uint32_t broker = 1; broker <= run.brokers; ++broker) {
        order.push_back(broker);
    }
    if (cluster.start_any_order) {
        broker::Random random = draws.stream("/cluster/start/order");
        for (std::size_t left = order.size(); left > 1; --left) {
            std::size_t const other = random.below(left);
            std::swap(order[left - 1], order[other]);
        }
        draws.remember("/cluster/start/order", fmt::format("{}", fmt::join(order, " ")));
    }
    Duration at;
    for (std::size_t i = 0; i < order.size(); ++i) {
        run.starts.push_back({order[i], std::min(at, run.warm_up)});
        at += Duration{draw_key(draws, "cluster.start", "stagger", cluster.start_stagger, i)};
    }
}

void draw_clients(Draws& draws, const WorkloadSpec& workload, RunConfig& run) {
    auto const draw = [&](auto& config, Pass pass, std::uint64_t entity = 0) {
        draw_keys(draws, "/workload", key_tables::workload_keys, workload, config, entity, pass);
    };
    auto const producers =
        static_cast<std::uint64_t>(draw_key(draws, "workload", "producers", workload.producers));
    draw(run, Pass::early);
    ProducerConfig common;
    draw(common, Pass::early);
    if (!run.tuning.broker.strict_unknown_producer) {
        common.first_sequence = static_cast<std::int32_t>(
            draw_key(draws, "workload", "first_sequence", workload.first_sequence));
    }
    draw(common, Pass::usual);
    for (std::uint64_t i = 0; i < producers; ++i) {
        ProducerConfig producer = common;
        draw(producer, Pass::per_producer, i);
        // Sequence numbers are only effective with acks=all.
        producer.idempotent = producer.idempotent && producer.acks == ProducerAcks::all;
        run.producers.push_back(producer);
    }
    draw(run, Pass::usual);
    run.partitions_per_request = common.partitions_per_request;
    if (!workload.group.empty() && !workload.members) {
        run.consumers = 0;  // they are the members
    }
}

/// Returns the number of members. If they are the consumers, draw_clients() records the value.
std::uint32_t draw_member_count(Draws& draws, const WorkloadSpec& workload) {
    if (workload.members) {
        return static_cast<std::uint32_t>(
            draw_key(draws, "workload", "members", *workload.members));
    }
    Draws unrecorded = draws;
    return static_cast<std::uint32_t>(
        draw_key(unrecorded, "workload", "consumers", workload.consumers));
}

void add_offsets_topic(RunConfig& run) {
    run.offsets_partition = 0;
    for (const broker::TopicConfig& topic : run.topics) {
        *run.offsets_partition += topic.partitions;
    }
    run.topics.push_back({.name = std::string{offsets_topic_name},
                          .replication_factor = run.topics.front().replication_factor,
                          .min_insync_replicas = run.topics.front().min_insync_replicas});
}

void draw_groups(Draws& draws, const WorkloadSpec& workload, RunConfig& run) {
    std::uint32_t const members = workload.group.empty() ? 0 : draw_member_count(draws, workload);
    if (members == 0) {
        return;
    }
    auto const groups = std::min(members, static_cast<std::uint32_t>(draw_key(
                                              draws, "workload", "groups", workload.groups)));
    for (std::uint32_t i = 0; i < groups; ++i) {
        GroupConfig& group = run.groups.emplace_back(GroupConfig{.name = workload.group_name(i)});
        draw_keys(draws, "/workload", key_tables::workload_keys, workload, group, i);
    }
    for (std::uint32_t i = 0; i < members; ++i) {
        MemberConfig& member = run.members.emplace_back(MemberConfig{.group = i % groups});
        draw_keys(draws, "/workload", key_tables::workload_keys, workload, member, i);
        if (!workload.heartbeat_every) {
            member.heartbeat_every = member.session_timeout / 6;
        }
        member.max_poll_interval = std::max(member.max_poll_interval, member.session_timeout);
    }
    add_offsets_topic(run);
}

/// Returns the time between the messages of `step`. rate_mhz: per 1000 s.
Duration interval_of(const StepConfig& step, std::int64_t rate_mhz, Duration run_phase) {
    constexpr std::int64_t ns_per_1000_s = 1'000'000'000'000;
    if (rate_mhz <= spread_rate) {
        // A rate that a scenario can state, so that a shrunk scenario can keep it.
        constexpr std::int64_t shortest_ns = 100;
        Duration const span = (run_phase - step.trigger.earliest()) / 5 * 4;
        rate_mhz = ns_per_1000_s / std::clamp(span.nanoseconds() / std::max(step.messages, 1U),
                                              shortest_ns, ns_per_1000_s);
    }
    return Duration{ns_per_1000_s / rate_mhz};
}

/// Draws one field of the fault or workload step at `pointer`.
std::int64_t draw_field(Draws& draws, std::string_view pointer, const DrawnField& field) {
    std::string const path = fmt::format("{}/{}", pointer, field.path);
    return draws.value(path.substr(0, path.rfind('/')), field.row, field.value);
}

void draw_steps(Draws& draws, const WorkloadSpec& workload, RunConfig& run) {
    std::int64_t const rate = draw_key(draws, "workload", "rate", workload.rate_mhz);
    if (workload.steps.empty()) {
        std::int64_t const messages = draw_key(draws, "workload", "messages", workload.messages);
        StepConfig stream{.id = "stream", .messages = static_cast<std::uint32_t>(messages)};
        stream.interval = interval_of(stream, rate, run.virtual_time);
        run.steps.push_back(std::move(stream));
    }
    for (const StepSpec& spec : workload.steps) {
        std::string const pointer = "/workload/steps/" + spec.id;
        StepConfig step{.trigger = spec.when.value_or(Trigger{.at = spec.at.value_or(Duration{})})};
        for (const DrawnField& field : spec.drawn) {
            set_field(step.trigger, field, draw_field(draws, pointer, field));
        }
        draw_keys(draws, pointer, key_tables::step_keys, spec, step);
        step.interval = interval_of(step, spec.rate_mhz.value_or(rate), run.virtual_time);
        run.steps.push_back(std::move(step));
    }
}

/// Draws the disks. Call it after the topics and the tuning are drawn: the capacity of a small disk
/// is a little more than its logs need.
void draw_disks(Draws& draws, const ClusterSpec& cluster, RunConfig& run) {
    draw_keys(draws, "/cluster/disk", key_tables::disk_keys, cluster, run);
    bool const mixed = draw_key(draws, "cluster.disk", "mixed", cluster.disk_mixed) != 0;
    std::uint64_t partitions = 0;
    for (const broker::TopicConfig& topic : run.topics) {
        partitions += topic.partitions;
    }
    for (std::uint64_t broker = 0; broker < run.brokers; ++broker) {
        if (broker > 0 && !mixed) {
            run.disks.push_back(run.disks.front());
            continue;
        }
        DiskOfBroker disk;
        draw_keys(draws, "/cluster/disk", key_tables::disk_keys, cluster, disk, broker);
        bool const large =
            draw_key(draws, "cluster.disk", "sector", cluster.disk_sector, broker) != 0;
        disk.sector = large ? 4096 : 512;
        if (disk.profile == DiskProfile::full && disk.capacity == 0) {
            constexpr std::uint64_t spare = 64 * 1024;
            disk.capacity = 2 * partitions * run.tuning.wal.segment_bytes + spare;
        }
        disk.slowness = traits_of(disk.profile).slowness;
        run.disks.push_back(disk);
    }
    std::int64_t slowness = 1;
    if (!mixed) {
        // All disks are equally slow, so the slowness scales the run's shared disk latencies
        // instead.
        slowness = run.disks.front().slowness;
        for (DiskOfBroker& disk : run.disks) {
            disk.slowness = 1;
        }
    }
    run.disk_write = run.disk_write.times(slowness);
    run.disk_sync = run.disk_sync.times(slowness);
    if (run.disk_read) {
        run.disk_read = run.disk_read->times(slowness);
    }
}

void draw_tuning(Draws& draws, const Scenario& scenario, RunConfig& run) {
    const TuningSpec& tuning = scenario.tuning;
    draw_keys(draws, "/cluster", key_tables::cluster_keys, scenario.cluster, run.tuning.broker);
    draw_keys(draws, "/cluster", key_tables::cluster_keys, scenario.cluster, run.tuning.wal);
    auto const names = [&](std::string_view key) {
        return std::ranges::any_of(tuning.knobs,
                                   [&](const auto& knob) { return knob.name == key; });
    };
    // A preset sets the knobs of group commit, so a swarm does not change them.
    bool const preset = names("wal.group_preset");
    for (const KnobRow& row : knob_table()) {
        auto const named = std::find_if(tuning.knobs.begin(), tuning.knobs.end(),
                                        [&](const auto& knob) { return knob.name == row.key.key; });
        if (named != tuning.knobs.end()) {
            row.set(run.tuning, draws.value("/tuning", row.key, named->value));
            continue;
        }
        bool const of_preset =
            preset && (row.key.key.substr(0, 9) == "wal.group" || row.key.key == "wal.queue_max");
        if (!tuning.swarm || row.rare.empty() || of_preset) {
            continue;
        }
        std::string const at = "/tuning/" + std::string{row.key.key};
        broker::Random random = draws.stream(at);
        if (random.below(one_knob_in) == 0) {
            std::int64_t const rare = row.rare[random.below(row.rare.size())];
            row.set(run.tuning, rare);
            draws.remember(at, write_scalar(row.key, rare));
        }
    }
    // With a heartbeat interval above the election timeout, no leader could stay leader.
    Duration const slowest = run.tuning.raft.election_timeout * 3 / 4;
    run.tuning.raft.heartbeat = std::min(run.tuning.raft.heartbeat, slowest);
}

void draw_settings(Draws& draws, const TuningSpec& tuning, RunConfig& run) {
    for (const sys::Setting& setting : run.system->settings) {
        std::string const key = qualified(*run.system, setting.name);
        auto const named = std::ranges::find(tuning.knobs, key, &TuningSpec::Knob::name);
        run.settings.push_back(
            named == tuning.knobs.end()
                ? setting.fallback
                : draws.value("/tuning", *find_key("tuning", key), named->value));
    }
}

/// Replaces the details of a random fault that only the broker has.
void fit_to_system(Element& element) {
    element.only = 0;
    std::erase_if(element.args, [&](const Element::Given& given) {
        return element.kind->argument(given.key)->is_broker_only;
    });
    if (!fits_systems(element.target.kind)) {
        element.target = plain_target(TargetKind::one);
    }
    if (!fits_systems(element.trigger.on)) {  // its time may be one without any work
        element.trigger = {.at = element.trigger.at};
    }
}

FaultPhase fault_phase_of(const RunConfig& run) {
    FaultPhase phase;
    phase.end = run.virtual_time - run.limits.stop_before_end;
    phase.system = run.system;
    phase.timeout = run.system != nullptr
                        ? Duration{run.system->timeout.count()}
                        : run.tuning.raft.election_timeout + run.tuning.raft.election_jitter;
    phase.brokers = run.brokers;
    phase.unsafe_wipe = run.limits.unsafe_wipe;
    for (const broker::TopicConfig& topic : run.topics) {
        for (std::uint32_t i = 0; i < topic.partitions && !topic.created_later; ++i) {
            phase.partitions.push_back(fmt::format("{}/{}", topic.name, i));
            phase.replicas.push_back(topic.replication_factor);
        }
    }
    phase.groups = run.groups;
    phase.members = run.members;
    phase.zones = run.zones;
    return phase;
}

void draw_random_faults(Draws& draws, const FaultSpec& faults, const FaultPhase& phase,
                        std::vector<Element>& plan) {
    for (const RandomFault& fault : faults.random) {
        draw_random_fault(draws, fault, phase, plan);
    }
    auto const draw = [&](std::string_view key, const Distribution& from) {
        return draw_key(draws, "faults", key, from);
    };
    SwarmStyle const style{.kinds = draw("swarm_kinds", faults.swarm_kinds),
                           .pace = draw("swarm_pace", faults.swarm_pace),
                           .aimed = draw("swarm_aimed", faults.swarm_aimed)};
    if (faults.swarm) {
        draw_swarm_faults(draws, style, faults.random, phase, plan);
    }
    for (Element& element : plan) {
        if (phase.system != nullptr && !element.scripted) {
            fit_to_system(element);
        }
    }
}

std::vector<Element> random_faults_of(std::uint64_t seed, const FaultSpec& faults,
                                      const FaultPhase& phase) {
    Draws draws{seed};
    std::vector<Element> plan;
    draw_random_faults(draws, faults, phase, plan);
    return plan;
}

void draw_plan(Draws& draws, const Scenario& scenario, RunConfig& run) {
    for (const ScriptElement& written : scenario.faults.script) {
        Element element = written;
        for (const DrawnField& field : written.drawn) {
            set_field(element, field, draw_field(draws, "/faults/script/" + written.id, field));
        }
        run.plan.push_back(std::move(element));
    }
    run.limits = scenario.faults.limits;
    draw_keys(draws, "/faults", key_tables::fault_keys, scenario.faults, run);
    FaultPhase const phase = fault_phase_of(run);
    draw_random_faults(draws, scenario.faults, phase, run.plan);
    auto const faults_of = [&](std::uint64_t seed) {
        return random_faults_of(seed, scenario.faults, phase);
    };
    vary_plan(scenario.run.variation, phase, faults_of, run);
}

/// Returns a topic name without the suffix "#2" that makes a created topic unique.
std::string_view plain_name(std::string_view topic) {
    return topic.substr(0, topic.find('#'));
}

/// Adds a topic for each one that the plan creates. If an initial topic has the same name, the new
/// one has its settings; otherwise it has one partition and the other settings of the first topic.
void add_created_topics(RunConfig& run) {
    std::vector<broker::TopicConfig> const founding = run.topics;
    std::uint32_t created = 0;
    std::erase_if(run.plan, [&](const Element& element) {
        bool const drawn = element.kind->name == "create_topic" && !element.scripted;
        created += drawn ? 1U : 0U;
        return drawn && created > created_topics_at_most;
    });
    for (Element& element : run.plan) {
        if (element.kind->name != "create_topic") {
            continue;
        }
        std::string const name =
            element.text(arg::topic).empty() ? "created" : std::string{element.text(arg::topic)};
        auto const like = std::find_if(founding.begin(), founding.end(), [&](const auto& topic) {
            return topic.name == plain_name(name);
        });
        broker::TopicConfig topic = like == founding.end() ? founding.front() : *like;
        if (like == founding.end()) {
            topic.partitions = 1;
        }
        topic.created_later = true;
        topic.name = name;
        auto const taken = [&](const broker::TopicConfig& other) {
            return other.name == topic.name;
        };
        for (int again = 2; std::any_of(run.topics.begin(), run.topics.end(), taken); ++again) {
            topic.name = fmt::format("{}#{}", plain_name(name), again);
        }
        element.set(arg::topic.key, std::ssize(run.topics), topic.name);
        run.topics.push_back(std::move(topic));
    }
}

}  // namespace

broker::Random Draws::stream(std::string_view pointer, std::uint64_t entity) const {
    std::uint64_t seed = seed_;
    for (const VariationStep& step : variation_) {
        std::uint64_t const one_in = std::uint64_t{4} << (step.seed % 4);
        if (step.kind == VariationStep::Kind::settings &&
            broker::mix64(broker::fold64(step.seed, broker::hash_text(pointer))) % one_in == 0) {
            seed = step.seed;
        }
    }
    return broker::Random{seed, pointer, entity};
}

std::int64_t Draws::value(std::string_view object, const KeyRow& row,
                          const Distribution& distribution, std::uint64_t entity) {
    if (distribution.kind() == Distribution::Kind::fixed) {
        return distribution.low();
    }
    std::string const pointer = fmt::format("{}/{}", object, row.key);
    broker::Random random = stream(pointer, entity);
    const std::vector<std::int64_t>& values = distribution.values();
    std::int64_t const drawn =
        distribution.is_in_turn() ? values[entity % values.size()] : distribution.draw(random);
    remember(entity == 0 ? pointer : fmt::format("{}[{}]", pointer, entity),
             write_scalar(row, drawn));
    return drawn;
}

void Draws::remember(std::string_view pointer, std::string_view value) {
    lines.push_back(fmt::format("{} = {}", pointer, value));
}

RunConfig draw_run(const Scenario& scenario, std::uint64_t seed) {
    Draws draws{seed, scenario.run.variation};
    RunConfig run;
    run.seed = seed;
    run.system = scenario.system;
    run.run_id = broker::mix64(seed);
    draw_keys(draws, "/cluster", key_tables::cluster_keys, scenario.cluster, run);
    draw_keys(draws, "/run", key_tables::run_keys, scenario.run, run);
    draw_keys(draws, "/cluster/network", key_tables::network_keys, scenario.cluster, run);
    draw_topics(draws, scenario.cluster, run);
    draw_groups(draws, scenario.workload, run);
    draw_clocks(draws, scenario.cluster, run);
    draw_starts(draws, scenario.cluster, run);
    if (run.system == nullptr) {
        draw_tuning(draws, scenario, run);
    } else {
        draw_settings(draws, scenario.tuning, run);
    }
    run.disk_joins_syncs = scenario.faults.script.empty();
    draw_disks(draws, scenario.cluster, run);
    draw_clients(draws, scenario.workload, run);
    draw_zones(draws, scenario.cluster, run);
    draw_steps(draws, scenario.workload, run);
    draw_plan(draws, scenario, run);
    add_created_topics(run);
    run.movable = std::any_of(run.plan.begin(), run.plan.end(), [](const Element& element) {
        return element.kind->has(Trait::moves_replicas);
    });
    run.drawn_values = std::move(draws.lines);
    run.expectations = scenario.expect.that;
    if (std::optional<Duration> const gap = scenario.expect.max_ack_gap) {
        run.expectations.push_back(
            {.when = Expectation::When::always,
             .condition = *parse_condition("ack_gap <= " + write_duration(gap->nanoseconds()), {}),
             .is_for_whole_run = true});
    }
    return run;
}

void add_survey(RunConfig& config) {
    for (const MeasureRow& row : measure_table()) {
        bool const is_count_of_brokers =
            row.measure == Measure::in_sync || row.measure == Measure::up;
        if ((row.unit == MeasureUnit::brokers && !is_count_of_brokers) ||
            (row.of == MeasureRow::Of::group && row.measure > Measure::skipped &&
             config.groups.empty())) {
            continue;
        }
        bool const is_good =
            is_count_of_brokers || row.unit == MeasureUnit::rate || row.measure == Measure::members;
        bool const is_level = row.kind == MeasureRow::Kind::level;
        std::string const name{row.name};
        config.expectations.push_back(
            {.when = is_level ? Expectation::When::always : Expectation::When::at_end,
             .condition = {.text = !is_level ? name : (is_good ? "lowest " : "highest ") + name,
                           .row = &row,
                           .name = name,
                           .relation = is_good ? Relation::at_least : Relation::at_most,
                           .bound = is_good ? 0 : INT64_MAX},
             .only_measures = true});
    }
}

std::vector<Element> draw_other_faults(const Scenario& scenario, std::uint64_t seed,
                                       std::uint64_t other) {
    RunConfig const run = draw_run(scenario, seed);
    std::vector<Element> plan = random_faults_of(other, scenario.faults, fault_phase_of(run));
    std::erase_if(plan, [](const Element& element) {
        return element.kind->name == "create_topic" || element.kind->name == "delete_topic";
    });
    return plan;
}

bool deletes_records(const RunConfig& config) {
    const broker::BrokerTuning& tuning = config.tuning.broker;
    return tuning.retention_bytes != 0 || tuning.retention_time != Duration{} ||
           std::any_of(config.topics.begin(), config.topics.end(),
                       [](const broker::TopicConfig& topic) {
                           return topic.retention_bytes != 0 || topic.retention_time != Duration{};
                       }) ||
           std::any_of(config.plan.begin(), config.plan.end(), [](const Element& element) {
               return element.kind->has(Trait::deletes_records);
           });
}

DrawnRun drawn_run(const Scenario& scenario, std::uint64_t seed) {
    RunConfig config = draw_run(scenario, seed);
    return {config.brokers, std::move(config.plan), std::move(config.drawn_values)};
}

}  // namespace brokersim
