// The loop of a live run, and its phases.
#include "sim/live/live_run.h"

#include "broker_core/base/append_text.h"
#include "reports/history_json.h"
#include "sim/live/final_read.h"
#include "sim/live/live_clients.h"
#include "sim/live/live_cluster.h"
#include "sim/live/live_error.h"
#include "sim/live/live_machines.h"
#include "sim/live/live_processes.h"
#include "sim/live/live_topics.h"
#include "sim/live/missing.h"
#include "sim/live/observations.h"
#include "sim/live/proxies.h"
#include "sim/run/verdict.h"
#include "sim/world/announcements.h"
#include "sim/world/client_set.h"
#include "sim/world/workload.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <thread>
#include <utility>

namespace brokersim {
namespace {

constexpr Duration second{1'000'000'000};
constexpr Duration start_patience = second * 60;
constexpr Duration settle_patience = second * 60;  // beyond the longest delivery timeout
constexpr Duration stop_patience = second * 30;
constexpr Duration read_patience = second * 120;
constexpr Duration turn_max{2'000'000};  // clients and processes are looked at this often

class Timeline final : public TraceSink {
public:
    void line(std::uint64_t event, Time time, std::string_view text) override {
        (void)event;
        broker::append_text(text_, "{:>10.3f} s  {}\n",
                            static_cast<double>(time.nanoseconds()) / 1e9, text);
    }
    std::string take() { return std::move(text_); }

private:
    std::string text_;
};

/// Everything that a live run consists of. Some parts keep references to later ones, and use them
/// only during the run.
struct LiveParts {
    LiveParts(const LiveRound& round, const Phase& phase, TraceSink& timeline)
        : config{round.adapted.config},
          topics{config.topics, config.brokers, {}, true},
          trace{&timeline},
          scheduler{config.seed},
          network{config.seed,    config.brokers,        clients_of(config),
                  config.latency, config.client_latency, scheduler},
          recorder{config.run_id, topics, clients_of(config)},
          setting{config, topics, phase, trace, scheduler, network, recorder},
          observations{recorder},
          hosts(config.brokers),
          stage{
              round.build(setting, [this](std::uint32_t broker) { machines.on_arrival(broker); })},
          administrator{topics, stage.ports, hosts},
          cluster{setting, hosts, events, faults, [this] { return clients.has_unanswered(); }},
          processes{setting, *stage.brokers, hosts, events, faults, announcements},
          machines{setting, *stage.brokers, hosts, faults},
          clients{setting,
                  {stage.brokers->addresses(), stage.ids},
                  stage.proxies.get(),
                  announcements,
                  observations},
          faults{config.plan, config.limits, config.seed,
                 FaultReach{cluster, processes, machines, no_disks, administrator, clients, network,
                            scheduler},
                 trace},
          workload{setting, clients, administrator, faults, announcements},
          announcements{config, faults, workload} {}

    const RunConfig& config;
    broker::Topics topics;
    Trace trace;
    Scheduler scheduler;
    VirtualNetwork network;  // its links; no message travels in it
    Recorder recorder;
    Setting setting;
    NoDisks no_disks;
    Observations observations;
    LiveHosts hosts;
    std::vector<LiveEvent> events;
    LiveStage stage;
    LiveTopics administrator;
    LiveCluster cluster;
    LiveProcesses processes;
    LiveMachines machines;
    LiveClients clients;
    FaultEngine faults;
    Workload workload;
    Announcements announcements;
};

class LiveRun {
public:
    explicit LiveRun(const LiveRound& round) : round_{round}, parts_{round, phase_, timeline_} {}

    LiveOutcome play() {
        warm_up();
        run();
        settle();
        read();
        if (parts_.stage.stops_brokers) {
            parts_.processes.stop_all();
            wait_for(stop_patience, [this] { return parts_.cluster.all_down(); });
        }
        return judge();
    }

private:
    using Clock = std::chrono::steady_clock;

    void enter(Phase phase, const char* name) {
        phase_ = phase;
        parts_.trace.event(0, parts_.scheduler.now(), 0);
        parts_.trace.line([&] { return fmt::format("-- {}", name); });
    }

    void handle(const Work& work) {
        parts_.trace.event(0, parts_.scheduler.now(), 0);  // the time of the next lines
        if (work.kind == WorkKind::fault_fire || work.kind == WorkKind::fault_end) {
            play_fault(work);
        } else if (work.kind == WorkKind::node_start) {
            parts_.processes.start(work.target);
        } else if (work.target == Workload::step_begins) {
            parts_.workload.start_step(work.payload);
        } else {
            parts_.workload.produce_next(work.payload);
        }
    }

    void play_fault(const Work& work) {
        const ElementState& state = parts_.faults.elements()[work.target];
        bool const was_active = state.active;
        if (work.kind == WorkKind::fault_fire) {
            parts_.faults.on_fire(work.target);
        } else {
            parts_.faults.on_end(work.target);
        }
        bool const begins = !was_active && state.fate != ElementFate::scheduled;
        if (begins || (was_active && state.done)) {
            parts_.trace.line([&] {
                return fmt::format("fault {} ({}) {}", state.element.id,
                                   name_of(state.element.kind), begins ? "begins" : "ends");
            });
        }
    }

    void turn() {
        if (round_.interrupted()) {
            throw LiveError{ExitCode::interrupted, "interrupted"};
        }
        using std::chrono::duration_cast, std::chrono::nanoseconds;
        Time const now{duration_cast<nanoseconds>(Clock::now() - began_).count()};
        while (parts_.scheduler.next_time() <= now) {
            handle(parts_.scheduler.pop());
        }
        parts_.scheduler.pass_to(now);
        parts_.trace.event(0, now, 0);
        parts_.processes.look();
        if (leaders_) {
            parts_.cluster.look(*leaders_);
        }
        parts_.clients.work();
        for (std::uint32_t const element : parts_.network.links().take_effective()) {
            parts_.faults.mark_effective(element);
        }
        take_events();
        Duration const free = std::min(parts_.scheduler.next_time() - now, turn_max);
        if (parts_.stage.proxies != nullptr) {
            parts_.stage.proxies->work(free);
        } else {
            std::this_thread::sleep_for(nanoseconds{std::max(free, Duration{}).nanoseconds()});
        }
    }

    void take_events() {
        for (const LiveEvent& event : std::exchange(parts_.events, {})) {
            parts_.observations.happened(event);
        }
    }

    /// Returns whether the condition held in time.
    template <class Condition>
    bool wait_for(Duration patience, Condition holds) {
        Time const until = parts_.scheduler.now() + patience;
        while (!holds()) {
            if (parts_.scheduler.now() >= until) {
                return false;
            }
            turn();
        }
        return true;
    }

    void warm_up() {
        enter(Phase::warm_up, "start");
        for (const NodeStart& start : parts_.config.starts) {
            parts_.scheduler.push(Time{} + start.at,
                                  Work{WorkKind::node_start, start.broker - 1, 0, 0});
        }
        if (!wait_for(start_patience, [this] {
                return parts_.cluster.all_serve() || !parts_.processes.violations().list().empty();
            })) {
            throw LiveError{
                ExitCode::environment,
                "the brokers did not accept clients within a minute; their logs say why"};
        }
        if (const std::vector<Violation>& ended = parts_.processes.violations().list();
            !ended.empty()) {
            throw LiveError{ExitCode::environment, ended.front().text};
        }
        leaders_.emplace(parts_.topics, parts_.stage.watch_addresses, parts_.stage.ids);
        if (!wait_for(start_patience, [this] { return !parts_.cluster.leaderless(); })) {
            throw LiveError{ExitCode::environment,
                            fmt::format("{} has no leader a minute after the start",
                                        parts_.topics.label(*parts_.cluster.leaderless()))};
        }
    }

    void run() {
        enter(Phase::run, "run");
        parts_.faults.begin(parts_.scheduler.now());
        parts_.workload.begin();
        // Once everything was played, more time would show nothing new.
        wait_for(parts_.config.virtual_time, [this] {
            return parts_.workload.is_done() && parts_.faults.is_done() &&
                   !parts_.clients.has_unanswered();
        });
    }

    void settle() {
        enter(Phase::settle, "heal");
        parts_.faults.end();
        parts_.network.lift_all();
        if (parts_.stage.proxies != nullptr) {
            parts_.stage.proxies->end_delays();
        }
        Duration longest;
        for (const ProducerConfig& producer : parts_.config.producers) {
            longest = std::max(longest, producer.delivery_timeout);
        }
        Duration const patience = settle_patience + longest;
        parts_.processes.forgive();
        bool const settled = wait_for(patience, [this] {
            parts_.processes.start_all();  // also those that were still stopping
            return parts_.cluster.all_serve() && !parts_.cluster.leaderless() &&
                   !parts_.clients.has_unanswered();
        });
        if (!settled) {
            stuck_ = why_unsettled(patience);
            return;
        }
        write_everywhere();
    }

    void write_everywhere() {
        LiveProducer& settler = parts_.clients.settler();
        for (const broker::PartitionInfo& info : parts_.topics.partitions()) {
            if (!lacks_voters(info.id)) {
                settler.send(info.id.value());
            }
        }
        auto const is_done = [&](const broker::PartitionInfo& info) {
            return !settler.awaits(info.id.value()) ||
                   lacks_voters(info.id);  // since a late removal
        };
        if (!wait_for(settle_patience,
                      [&] { return std::ranges::all_of(parts_.topics.partitions(), is_done); })) {
            stuck_ = Stuck{"L2", "a fresh acks=all message was not acknowledged within a minute"};
        }
    }

    /// Whether faults have removed so many that the leader has to refuse acks=all.
    [[nodiscard]] bool lacks_voters(broker::PartitionId partition) const {
        std::optional<PartitionView> const view = parts_.cluster.partition_view(partition.value());
        return view &&
               view->members.voters.size() < parts_.topics.topic_of(partition).min_insync_replicas;
    }

    [[nodiscard]] Stuck why_unsettled(Duration patience) const {
        std::int64_t const seconds = patience.nanoseconds() / second.nanoseconds();
        if (std::uint32_t const producer = parts_.clients.first_unanswered(); producer != 0) {
            return {"L4", fmt::format("producer p{} still has unanswered messages {} s after the "
                                      "faults",
                                      producer, seconds)};
        }
        std::optional<broker::PartitionId> const partition = parts_.cluster.leaderless();
        return {"L1", partition ? fmt::format("{} has no leader {} s after the faults",
                                              parts_.topics.label(*partition), seconds)
                                : fmt::format("a broker accepts no clients {} s after the faults",
                                              seconds)};
    }

    void read() {
        enter(Phase::drain, "drain");
        parts_.clients.stop_consumers();
        FinalRead last{parts_.setting, parts_.stage.brokers->addresses(),
                       clients_of(parts_.config) - 1};
        drained_ = wait_for(read_patience, [&last] { return last.work(); });
        if (!wait_for(read_patience,
                      [this] { return stuck_ || parts_.observations.is_current(); })) {
            throw LiveError{ExitCode::environment, "librdkafka reports no statistics"};
        }
        parts_.observations.record();
        last.record(parts_.recorder);
        leaders_.reset();
    }

    LiveOutcome judge() {
        LiveOutcome outcome;
        RunResult& result = outcome.result;
        result.scenario = round_.scenario.name;
        result.seed = round_.seed;
        result.drawn = parts_.config.drawn_values;
        result.plan = parts_.config.plan;
        result.virtual_ns = result.wall_ns = parts_.scheduler.now().nanoseconds();
        result.events = parts_.scheduler.events();
        result.violations = parts_.processes.violations().list();
        result.stuck = stuck_;
        result.lives = parts_.processes.lives();

        reports::History& history = parts_.recorder.history();
        complete_header(round_.scenario, round_.seed, parts_.config, history);
        history.header.recorder = "brokersim live";
        history.config.retention = deletes_records(parts_.config);
        history.config.contiguous = false;  // clients do not see the offsets of control records
        RunOptions options;
        options.full_report = true;
        bool const balanced = judge_history(history, options, result);
        outcome.history = reports::history_text(history);
        collect_faults(parts_.faults.elements(), result);
        collect_violated(result);
        bool const has_probes = std::any_of(
            result.lives.begin(), result.lives.end(),
            [](const NodeLife& life) { return life.probes.count(broker::Probe::ack_sent) > 0; });
        if (has_probes) {
            collect_probes(round_.scenario, false, result);
        }
        decide(result, Ending{drained_, balanced, false, false});
        outcome.timeline = timeline_.take();
        return outcome;
    }

    const LiveRound& round_;
    Phase phase_ = Phase::warm_up;
    Timeline timeline_;
    LiveParts parts_;
    std::optional<LeaderWatch> leaders_;
    std::optional<Stuck> stuck_;
    bool drained_ = false;
    Clock::time_point began_ = Clock::now();
};

}  // namespace

LiveOutcome play_live(const LiveRound& round) {
    return LiveRun{round}.play();
}

}  // namespace brokersim
