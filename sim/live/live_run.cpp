// The phases of a live run, and its verdict.
#include "sim/live/live_run.h"

#include "broker_core/base/append_text.h"
#include "broker_core/posix/amount.h"
#include "reports/history/history_json.h"
#include "sim/live/failover.h"
#include "sim/live/final_read.h"
#include "sim/live/live_error.h"
#include "sim/live/live_loop.h"
#include "sim/live/settling.h"
#include "sim/run/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

using broker::posix::duration_text;

constexpr Duration second{1'000'000'000};
constexpr Duration stop_timeout = second * 30;
constexpr std::string_view wait_hint = "; --recovery-wait allows more time";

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

/// Whether the fault is a scripted rolling restart that is still in progress.
bool is_scripted_roll(const ElementState& state) {
    return state.active && state.element.scripted &&
           state.element.kind == FaultKind::rolling_restart;
}

class LiveRun {
public:
    explicit LiveRun(const LiveRound& round)
        : round_{round},
          parts_{round, phase_, timeline_},
          loop_{round, parts_},
          settling_{round, parts_, loop_} {}

    LiveOutcome play() {
        warm_up();
        run();
        settle();
        read();
        if (parts_.stage.is_own) {
            parts_.processes.stop_all();
            loop_.wait_for(stop_timeout, [this] { return parts_.cluster.all_down(); });
        }
        LiveOutcome outcome = judge();
        if (!parts_.stage.is_own) {
            outcome.staying_groups = parts_.groups.delete_all();
        }
        return outcome;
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
        Duration const start_timeout = std::max(round_.timeout(), LiveRound::default_timeout);
        for (std::size_t i = 0; i < parts_.stage.ids.size(); ++i) {
            if (std::int32_t const id = parts_.stage.ids[i]; std::cmp_not_equal(id, i + 1)) {
                parts_.trace.line([&] { return fmt::format("n{} is broker {}", i + 1, id); });
            }
        }
        for (const NodeStart& start : parts_.config.starts) {
            parts_.scheduler.push(Time{} + start.at,
                                  Work{WorkKind::node_start, start.broker - 1, 0, 0});
        }
        if (!loop_.wait_for(start_timeout, [this] {
                return parts_.cluster.all_serve() || !parts_.processes.violations().list().empty();
            })) {
            throw LiveError{
                ExitCode::environment,
                fmt::format("the brokers did not accept clients within {}; their logs say why",
                            duration_text(start_timeout))};
        }
        if (const std::vector<Violation>& ended = parts_.processes.violations().list();
            !ended.empty()) {
            throw LiveError{ExitCode::environment, ended.front().text};
        }
        loop_.watch_leaders();
        if (!loop_.wait_for(start_timeout, [this] { return !parts_.cluster.leaderless(); })) {
            throw LiveError{ExitCode::environment,
                            fmt::format("{} has no leader {} after the start",
                                        parts_.topics.label(*parts_.cluster.leaderless()),
                                        duration_text(start_timeout))};
        }
        loop_.watch_for_vanishing();
        form_groups(start_timeout);
        changes_in_warm_up_ = parts_.cluster.leader_changes();
    }

    void form_groups(Duration timeout) {
        parts_.groups.begin_watching();
        if (!loop_.wait_for(timeout, [this] { return !parts_.groups.uncoordinated(); })) {
            throw LiveError{ExitCode::environment,
                            fmt::format("group {} has no coordinator {} after the start",
                                        parts_.groups.name_of(*parts_.groups.uncoordinated()),
                                        duration_text(timeout))};
        }
        parts_.members.start_early();
        // A group that does not form is reported at the end, as one that has not read.
        loop_.wait_for(round_.timeout(), [this] { return parts_.members.have_joined(); });
    }

    void run() {
        enter(Phase::run, "run");
        parts_.faults.begin(parts_.scheduler.now());
        parts_.workload.begin();
        parts_.members.begin();
        // End the phase early once the workload and the faults are done: more time would show
        // nothing.
        loop_.wait_for(parts_.config.virtual_time, [this] {
            return parts_.cluster.has_any_vanished() ||
                   (parts_.workload.is_done() && parts_.faults.is_done() &&
                    !parts_.clients.has_unanswered() && !parts_.members.has_pending_starts());
        });
        // Real brokers take longer to start than simulated ones.
        Duration const timeout = round_.timeout() * parts_.config.brokers;
        bool const has_rolled = loop_.wait_for(timeout, [this] {
            return parts_.cluster.has_any_vanished() ||
                   std::ranges::none_of(parts_.faults.elements(), is_scripted_roll);
        });
        if (!has_rolled) {
            inconclusive_reasons_.push_back(fmt::format(
                "the rolling restart did not end within {}{}", duration_text(timeout), wait_hint));
        }
    }

    void settle() {
        enter(Phase::settle, "heal");
        parts_.faults.end();
        parts_.network.lift_all();
        if (parts_.stage.proxies != nullptr) {
            parts_.stage.proxies->end_delays();
        }
        parts_.processes.allow_restarts();
        parts_.members.heal();
        std::optional<Stuck> const stuck = settling_.settle();
        has_recovered_ = !stuck;
        report(stuck);
    }

    void report(const std::optional<Stuck>& stuck) {
        if (parts_.stage.is_own) {
            stuck_ = stuck;
        } else if (stuck) {  // not a failure: an existing cluster may take any time to recover
            inconclusive_reasons_.push_back(stuck->text + std::string{wait_hint});
        }
    }

    void read() {
        enter(Phase::drain, "drain");
        parts_.clients.stop_consumers();
        FinalRead last{parts_.setting, parts_.stage.brokers->addresses(),
                       clients_of(parts_.config) - 1, round_.earlier};
        // Skip unsettled partitions, unless the round is stuck: it then fails anyway, and the logs
        // help to see why.
        for (std::uint32_t i = 0; i < parts_.cluster.partitions() && !stuck_; ++i) {
            if (!settling_.is_settled(i)) {
                last.leave_out(i, "it acknowledged no fresh message after the faults");
            }
        }
        Duration const timeout = round_.timeout() * 2;
        if (!loop_.wait_for(timeout, [&] {
                for (std::uint32_t i = 0; i < parts_.cluster.partitions(); ++i) {
                    if (parts_.cluster.has_vanished(i)) {
                        last.on_vanished(i);
                    }
                }
                return last.work();
            })) {
            inconclusive_reasons_.push_back(fmt::format("the final read did not end within {}{}",
                                                        duration_text(timeout), wait_hint));
        }
        logs_ = last.logs();
        if (has_recovered_) {
            report(settling_.await_groups(logs_));
        }
        settling_.end_members();
        if (has_recovered_ &&
            !loop_.wait_for(timeout, [this] { return parts_.group_admin.read_final_offsets(); })) {
            inconclusive_reasons_.push_back(
                fmt::format("no coordinator told the offsets of its group within {}{}",
                            duration_text(timeout), wait_hint));
        }
        loop_.stop_watching();
        if (!loop_.wait_for(LiveRound::default_timeout,
                            [this] { return parts_.observations.is_current(); })) {
            throw LiveError{ExitCode::environment, "librdkafka reports no statistics"};
        }
        parts_.observations.record();
        last.record(parts_.recorder);
        drained_ = last.is_complete();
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
        if (parts_.cluster.has_any_vanished()) {
            of_logs.add("B2", 0, [this] { return vanished_text(); });
        }
        round_.earlier.compare(logs_, of_logs);
        if (!parts_.clients.has_unanswered() && result.judgement.sums.extra_legal > 0) {
            parts_.observations.check_totals(parts_.config.run_id, logs_, of_logs);
        }
        result.violations.insert(result.violations.end(), of_logs.list().begin(),
                                 of_logs.list().end());
        collect_ack_gap(round_.scenario.expect, history, result);
        result.send_rates = reports::send_rates(history);
        collect_violated(result);
        bool const has_probes = std::any_of(
            result.lives.begin(), result.lives.end(),
            [](const NodeLife& life) { return life.probes.count(broker::Probe::ack_sent) > 0; });
        if (has_probes) {
            collect_probes(round_.scenario, result);
        }
        decide(result, Ending{drained_, balanced, false, false});
        withhold_pass(round_.scenario.expect, result);
        if (!deleted.empty()) {
            inconclusive_reasons_.push_back(
                deleted + "; they are lost, unless the cluster's own retention explains it");
        } else if (std::string why = why_workload_failed(result, history); !why.empty()) {
            inconclusive_reasons_.push_back(std::move(why));
        }
        judge_failover(outcome);
        if (!inconclusive_reasons_.empty() && result.verdict != RunVerdict::fail) {
            result.verdict =
                result.verdict == RunVerdict::pass ? RunVerdict::inconclusive : result.verdict;
            result.inconclusive_reasons.insert(result.inconclusive_reasons.begin(),
                                               inconclusive_reasons_.begin(),
                                               inconclusive_reasons_.end());
        }
        outcome.has_recovered = has_recovered_;
        outcome.has_vanished = parts_.cluster.has_any_vanished();
        outcome.timeline = timeline_.take();
        outcome.logs = std::move(logs_);
        return outcome;
    }

    [[nodiscard]] std::string vanished_text() const {
        std::uint64_t messages = 0;
        std::vector<std::string> names;
        for (const broker::TopicConfig& topic : parts_.topics.topics()) {
            std::vector<std::string> labels;
            for (std::uint32_t i = 0; i < topic.partitions; ++i) {
                broker::PartitionId const id = parts_.topics.first_of(topic) + i;
                if (parts_.cluster.has_vanished(id.value())) {
                    messages += parts_.clients.acknowledged_in(id.value());
                    labels.push_back(parts_.topics.label(id));
                }
            }
            if (labels.size() == topic.partitions) {
                labels = {"topic " + topic.name};
            }
            names.insert(names.end(), labels.begin(), labels.end());
        }
        return fmt::format(
            "{} acknowledged messages are gone with {}, which no broker has known for {} s",
            messages, fmt::join(names, ", "), VanishWatch::denied_for.count());
    }

    void judge_failover(LiveOutcome& outcome) {
        Failover const failover =
            failover_of(round_.scenario.expect, draw_run(round_.scenario, round_.seed).topics,
                        parts_.config.plan);
        if (failover == Failover::none) {
            return;
        }
        outcome.had_failover = parts_.cluster.leader_changes() > changes_in_warm_up_;
        // A missing failover makes the round inconclusive on an existing cluster. With local
        // brokers, the scenario's expected probes already check for it.
        if (!*outcome.had_failover && failover == Failover::expected && !parts_.stage.is_own) {
            inconclusive_reasons_.emplace_back(
                "the scenario expects a failover, and none happened");
        }
    }

    /// Why too little of the workload succeeded for a verdict; empty if enough did.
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

    /// Describes records that the brokers deleted although the scenario has no retention or
    /// deletion; empty if there are none. The judge cannot report them, since it excuses every
    /// message below the log start.
    [[nodiscard]] std::string unasked_deletion(const reports::Sums& sums) const {
        if (deletes_records(parts_.config)) {
            return "";
        }
        std::int64_t const acked = sums.below_start + round_.earlier.deleted(logs_);
        // If no acknowledged record was deleted, count the offsets that the log start has passed:
        // with acks=0, no client may have seen the records.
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
    Settling settling_;
    std::optional<Stuck> stuck_;
    std::vector<std::string>
        inconclusive_reasons_;              // each makes the round inconclusive, unless it fails
    std::uint64_t changes_in_warm_up_ = 0;  // leader changes before the run phase
    bool has_recovered_ = true;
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
