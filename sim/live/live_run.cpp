// The phases of a live run, and its verdict.
#include "sim/live/live_run.h"

#include "broker_core/base/append_text.h"
#include "reports/history_json.h"
#include "sim/live/final_read.h"
#include "sim/live/live_error.h"
#include "sim/live/live_loop.h"
#include "sim/run/verdict.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

constexpr Duration second{1'000'000'000};
constexpr Duration start_patience = second * 60;
constexpr Duration settle_patience = second * 60;  // beyond the longest delivery timeout
constexpr Duration stop_patience = second * 30;
constexpr Duration read_patience = second * 120;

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

/// Whether it is a rolling restart that the scenario's script has begun, and that goes on.
bool is_scripted_roll(const ElementState& state) {
    return state.active && state.element.scripted &&
           state.element.kind == FaultKind::rolling_restart;
}

class LiveRun {
public:
    explicit LiveRun(const LiveRound& round)
        : round_{round}, parts_{round, phase_, timeline_}, loop_{round, parts_} {}

    LiveOutcome play() {
        warm_up();
        run();
        settle();
        read();
        if (parts_.stage.is_own) {
            parts_.processes.stop_all();
            loop_.wait_for(stop_patience, [this] { return parts_.cluster.all_down(); });
        }
        return judge();
    }
    std::string take_timeline() { return timeline_.take(); }

private:
    void enter(Phase phase, const char* name) {
        phase_ = phase;
        parts_.trace.event(0, parts_.scheduler.now(), 0);
        parts_.trace.line([&] { return fmt::format("-- {}", name); });
    }

    void warm_up() {
        enter(Phase::warm_up, "start");
        for (std::size_t i = 0; i < parts_.stage.ids.size(); ++i) {
            if (std::int32_t const id = parts_.stage.ids[i]; std::cmp_not_equal(id, i + 1)) {
                parts_.trace.line([&] { return fmt::format("n{} is broker {}", i + 1, id); });
            }
        }
        for (const NodeStart& start : parts_.config.starts) {
            parts_.scheduler.push(Time{} + start.at,
                                  Work{WorkKind::node_start, start.broker - 1, 0, 0});
        }
        if (!loop_.wait_for(start_patience, [this] {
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
        loop_.watch_leaders();
        if (!loop_.wait_for(start_patience, [this] { return !parts_.cluster.leaderless(); })) {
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
        loop_.wait_for(parts_.config.virtual_time, [this] {
            return parts_.workload.is_done() && parts_.faults.is_done() &&
                   !parts_.clients.has_unanswered();
        });
        // Real brokers take longer to start than simulated ones.
        loop_.wait_for(start_patience * parts_.config.brokers, [this] {
            return std::ranges::none_of(parts_.faults.elements(), is_scripted_roll);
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
        bool const settled = loop_.wait_for(patience, [this] {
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

    /// Each partition must acknowledge a fresh message. One that was refused is followed by
    /// another.
    void write_everywhere() {
        LiveProducer& settler = parts_.clients.settler();
        auto const is_done = [&](const broker::PartitionInfo& info) {
            return settler.has_stored(info.id.value()) || lacks_voters(info.id);
        };
        auto const are_done = [&] {
            return std::ranges::all_of(parts_.topics.partitions(), is_done);
        };
        for (Duration waited; waited < settle_patience; waited = waited + second) {
            for (const broker::PartitionInfo& info : parts_.topics.partitions()) {
                if (!is_done(info) && !settler.awaits(info.id.value())) {
                    loop_.wait_to_send();
                    settler.send(info.id.value());
                }
            }
            if (loop_.wait_for(second, are_done)) {
                return;
            }
        }
        stuck_ = Stuck{"L2", "a fresh acks=all message was not acknowledged within a minute"};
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
        if (std::optional<broker::PartitionId> const partition = parts_.cluster.leaderless()) {
            return {"L1", fmt::format("{} has no leader {} s after the faults",
                                      parts_.topics.label(*partition), seconds)};
        }
        auto const silent = std::ranges::find_if_not(parts_.hosts, &LiveHost::serves);
        return {"L1", fmt::format("n{} accepts no clients {} s after the faults",
                                  silent - parts_.hosts.begin() + 1, seconds)};
    }

    void read() {
        enter(Phase::drain, "drain");
        parts_.clients.stop_consumers();
        FinalRead last{parts_.setting, parts_.stage.brokers->addresses(),
                       clients_of(parts_.config) - 1, round_.earlier};
        drained_ = loop_.wait_for(read_patience, [&last] { return last.work(); });
        if (!loop_.wait_for(read_patience,
                            [this] { return stuck_ || parts_.observations.is_current(); })) {
            throw LiveError{ExitCode::environment, "librdkafka reports no statistics"};
        }
        parts_.observations.record();
        last.record(parts_.recorder);
        logs_ = last.logs();
        loop_.stop_watching_leaders();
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
        result.asked = parts_.workload.asked();
        result.never_sent = parts_.workload.left_over();
        result.lives = parts_.processes.lives();

        reports::History& history = parts_.recorder.history();
        complete_header(round_.scenario, round_.seed, parts_.config, history);
        history.header.recorder = "brokersim live";
        history.config.retention = deletes_records(parts_.config);
        history.config.contiguous = false;  // clients do not see the offsets of control records
        history.config.leaders_recorded = true;
        RunOptions options;
        options.full_report = true;
        bool const balanced = judge_history(history, options, result);
        outcome.history = reports::history_text(history);
        collect_faults(parts_.faults.elements(), result);
        std::string const deleted = unasked_deletion(result.judgement.sums);
        Violations of_logs;
        of_logs.at(0, parts_.scheduler.now());
        if (!deleted.empty() && parts_.stage.is_own) {
            of_logs.add("B11", 0, [&] { return std::string{deleted}; });
        }
        round_.earlier.compare(logs_, of_logs);
        if (!parts_.clients.has_unanswered() && parts_.observations.is_current() &&
            result.judgement.sums.extra_legal > 0) {
            parts_.observations.check_totals(parts_.config.run_id, logs_, of_logs);
        }
        result.violations.insert(result.violations.end(), of_logs.list().begin(),
                                 of_logs.list().end());
        collect_violated(result);
        bool const has_probes = std::any_of(
            result.lives.begin(), result.lives.end(),
            [](const NodeLife& life) { return life.probes.count(broker::Probe::ack_sent) > 0; });
        if (has_probes) {
            collect_probes(round_.scenario, false, result);
        }
        decide(result, Ending{drained_, balanced, false, false});
        std::string const doubt =
            deleted.empty()
                ? why_workload_failed(result, history)
                : deleted + "; they are lost, unless the cluster's own retention explains it";
        if (!doubt.empty() &&
            (result.verdict == RunVerdict::pass || result.verdict == RunVerdict::inconclusive)) {
            result.verdict = RunVerdict::inconclusive;
            result.inconclusive_reasons.push_back(doubt);
        }
        outcome.timeline = timeline_.take();
        outcome.logs = std::move(logs_);
        return outcome;
    }

    /// Empty: the workload was played well enough for a verdict.
    [[nodiscard]] std::string why_workload_failed(const RunResult& result,
                                                  const reports::History& history) const {
        if (std::string fatal = parts_.clients.fatal_error(); !fatal.empty()) {
            return fatal;
        }
        RunOutcome workload;
        workload.asked = result.asked;
        workload.never_sent = result.never_sent;
        parts_.clients.count_failures(workload);
        return why_unstored(round_.scenario, workload, history, result.judgement,
                            parts_.stage.is_own);
    }

    /// The judge excuses every message below the log start. Empty: the scenario does so, too.
    [[nodiscard]] std::string unasked_deletion(const reports::Sums& sums) const {
        if (deletes_records(parts_.config)) {
            return "";
        }
        std::int64_t const acked = sums.below_start + round_.earlier.deleted(logs_);
        // With acks=0, no client may have seen the records.
        std::int64_t const deleted = acked > 0 ? acked : round_.earlier.deleted_offsets(logs_);
        return deleted == 0
                   ? ""
                   : fmt::format(
                         "the log start has passed {} {}, although the scenario deletes no records",
                         deleted, acked > 0 ? "acknowledged messages" : "offsets");
    }

    const LiveRound& round_;
    Phase phase_ = Phase::warm_up;
    Timeline timeline_;
    LiveParts parts_;
    LiveLoop loop_;
    std::optional<Stuck> stuck_;
    bool drained_ = false;
    FinalLogs logs_;
};

}  // namespace

LiveOutcome play_live(const LiveRound& round) {
    LiveRun run{round};
    try {
        return run.play();
    } catch (LiveError& error) {
        error.timeline = run.take_timeline();
        throw;
    }
}

}  // namespace brokersim
