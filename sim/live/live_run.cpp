// The phases of a live run, and its verdict.
#include "sim/live/live_run.h"

#include "broker_core/posix/amount.h"
#include "sim/clients/client_roster.h"
#include "sim/live/failover.h"
#include "sim/live/final_read.h"
#include "sim/live/live_world.h"
#include "sim/process/exit_code.h"
#include "sim/run/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

using broker::operator""_s;
using broker::posix::duration_text;

constexpr Duration stop_timeout = 30_s;
// The shorter timeout for the remaining waits, once one wait has timed out.
constexpr Duration last_chance = 10_s;
constexpr std::string_view wait_hint = "; --recovery-wait allows more time";

/// Whether the fault is a scripted rolling restart that is still in progress.
bool is_scripted_roll(const ElementState& state) {
    return state.active && state.element.scripted && state.element.kind->name == "rolling_restart";
}

/// Partitions that have vanished are left out of every wait.
class LiveRun : private LiveWorld {
public:
    using LiveWorld::LiveWorld;

    LiveOutcome play() {
        warm_up();
        run();
        settle();
        read();
        if (stage.is_own()) {
            for (std::uint32_t host = 0; host < config.brokers; ++host) {
                hosts.stop(host);
            }
            wait_for(stop_timeout,
                     [this] { return std::ranges::all_of(hosts.all(), &LiveHost::is_down); });
        }
        LiveOutcome outcome = judge();
        if (!stage.is_own()) {
            outcome.staying_groups = groups.delete_all();
        }
        return outcome;
    }

private:
    void warm_up() {
        enter(Phase::warm_up);
        Duration const start_timeout = std::max(round.timeout(), LiveRound::default_timeout);
        for (std::size_t i = 0; i < stage.direct.size(); ++i) {
            if (std::int32_t const id = stage.direct[i].id; std::cmp_not_equal(id, i + 1)) {
                trace.line([&] { return fmt::format("n{} is broker {}", i + 1, id); });
            }
        }
        if (!wait_for(start_timeout,
                      [this] { return all_serve() || !hosts.violations().list().empty(); })) {
            fail_with(ExitCode::environment,
                      "the brokers did not accept clients within {}; their logs say why",
                      duration_text(start_timeout));
        }
        if (const std::vector<Violation>& ended = hosts.violations().list(); !ended.empty()) {
            fail_with(ExitCode::environment, "{}", ended.front().text);
        }
        cluster.watch_leaders();
        if (!wait_for(start_timeout, [this] { return cluster.leaderless().empty(); })) {
            fail_with(ExitCode::environment, "{} has no leader {} after the start",
                      cluster.leaderless(), duration_text(start_timeout));
        }
        if (!stage.is_own()) {
            cluster.watch_for_vanishing();
        }
        form_groups(start_timeout);
        changes_in_warm_up_ = cluster.leader_changes();
    }

    void form_groups(Duration timeout) {
        groups.watch_coordinators();
        if (!wait_for(timeout, [this] { return groups.uncoordinated().empty(); })) {
            fail_with(ExitCode::environment, "group {} has no coordinator {} after the start",
                      groups.uncoordinated(), duration_text(timeout));
        }
        members.start_early();
        // A group that does not form is reported at the end, as one that has not read.
        wait_for(round.timeout(), [this] { return members.have_joined(); });
    }

    void run() {
        enter(Phase::run);
        members.begin();
        // End the phase early once the workload and the faults are done: more time would show
        // nothing.
        wait_for(config.virtual_time, [this] {
            return cluster.has_any_vanished() ||
                   (workload.is_done() && faults.is_done() && !clients.has_unanswered() &&
                    !members.has_pending_starts());
        });
        // Real brokers take longer to start than simulated ones.
        Duration const timeout = round.timeout() * config.brokers;
        bool const has_rolled = wait_for(timeout, [this] {
            return cluster.has_any_vanished() ||
                   std::ranges::none_of(faults.elements(), is_scripted_roll);
        });
        if (!has_rolled) {
            inconclusive_reasons_.push_back(fmt::format(
                "the rolling restart did not end within {}{}", duration_text(timeout), wait_hint));
        }
    }

    void settle() {
        enter(Phase::settle);
        end_faults();
        if (stage.proxies != nullptr) {
            stage.proxies->end_delays();
        }
        hosts.allow_restarts();
        members.heal();
        std::optional<Stuck> stuck = await_recovery();
        give_up();
        std::optional<Stuck> const unwritten =
            write_everywhere(stuck ? std::min(round.timeout(), last_chance) : round.timeout());
        give_up();  // no further message is acknowledged, so the final read cannot miss one
        stuck = stuck ? stuck : unwritten;
        has_recovered_ = !stuck;
        report(stuck);
    }

    std::optional<Stuck> await_recovery() {
        Duration delivery;
        for (const ProducerConfig& producer : config.producers) {
            delivery = std::max(delivery, producer.delivery_timeout);
        }
        Duration const for_producers = round.timeout() + delivery;
        Duration const for_brokers = round.recovery_wait.value_or(for_producers);
        auto const have_brokers = [this] {
            for (std::uint32_t host = 0; host < config.brokers; ++host) {
                hosts.start(host);  // on every poll, since a broker may still have been stopping
            }
            return all_serve() && cluster.leaderless().empty();
        };
        Duration waited = for_brokers;
        if (wait_for(for_brokers, have_brokers)) {
            waited = for_producers;
            if (wait_for(for_producers,
                         [&] { return have_brokers() && waiting_producer() == 0; })) {
                return std::nullopt;
            }
        }
        std::string const when = duration_text(waited) + " after the faults";
        if (!cluster.leaderless().empty()) {
            return Stuck{"L1", fmt::format("{} has no leader {}", cluster.leaderless(), when)};
        }
        if (auto const silent = std::ranges::find_if_not(hosts.all(), &LiveHost::serves);
            silent != hosts.all().end()) {
            return Stuck{"L1", fmt::format("n{} accepts no clients {}",
                                           silent - hosts.all().begin() + 1, when)};
        }
        return Stuck{"L4", fmt::format("producer p{} still has unanswered messages {}",
                                       waiting_producer(), when)};
    }

    /// Sends a fresh acks=all message to each partition, and sends another one if it is refused.
    std::optional<Stuck> write_everywhere(Duration timeout) {
        LiveProducer& settler = clients.settler();
        auto const is_done = [&](const broker::PartitionInfo& info) {
            return is_settled(info.id.value()) || cluster.has_vanished(info.id.value());
        };
        auto const are_done = [&] { return std::ranges::all_of(topics.partitions(), is_done); };
        for (Duration waited; waited < timeout; waited = waited + 1_s) {
            for (const broker::PartitionInfo& info : topics.partitions()) {
                if (!is_done(info) && !settler.awaits(info.id.value())) {
                    wait_to_send();
                    settler.send(info.id.value());
                }
            }
            if (wait_for(1_s, are_done)) {
                return std::nullopt;
            }
        }
        return Stuck{
            "L2", "a fresh acks=all message was not acknowledged within " + duration_text(timeout)};
    }

    /// Waits until every group has finished the records of the final read.
    std::optional<Stuck> await_groups(const FinalLogs& logs) {
        // A rebalance may wait for a dead member's session, and then for the rebalance timeout.
        Duration rebalance;
        for (const MemberConfig& member : config.members) {
            rebalance = std::max(rebalance, member.session_timeout + member.max_poll_interval);
        }
        Duration const timeout = round.timeout() + rebalance;
        if (wait_for(timeout, [&] { return members.why_behind(logs).empty(); })) {
            return std::nullopt;
        }
        return Stuck{"G4", fmt::format("{} after the final read, {}", duration_text(timeout),
                                       members.why_behind(logs))};
    }

    void give_up() {
        wait_for(last_chance, [this] {
            clients.give_up();
            return !clients.has_unanswered();
        });
    }

    /// Whether the partition has acknowledged a fresh acks=all message, or has too few voters to
    /// accept one. Until then its high watermark may still be below acknowledged messages.
    [[nodiscard]] bool is_settled(std::uint32_t partition) {
        std::optional<PartitionView> const view = cluster.partition_view(partition);
        return clients.settler().has_stored(partition) ||
               (view && view->members.voters.size() <
                            topics.topic_of(broker::PartitionId{partition}).min_insync_replicas);
    }

    /// The number (from 1) of a producer that waits for a response; 0: none does.
    [[nodiscard]] std::uint32_t waiting_producer() const {
        for (std::uint32_t partition = 0; partition < cluster.partitions(); ++partition) {
            if (!cluster.has_vanished(partition) && clients.awaits(partition)) {
                return clients.first_awaiting(partition);
            }
        }
        return 0;
    }

    [[nodiscard]] bool all_serve() const {
        return std::ranges::all_of(hosts.all(), &LiveHost::serves);
    }

    void report(const std::optional<Stuck>& stuck) {
        if (stage.is_own()) {
            stuck_ = stuck;
        } else if (stuck) {  // not a failure: an existing cluster may take any time to recover
            inconclusive_reasons_.push_back(stuck->text + std::string{wait_hint});
        }
    }

    /// A transaction that a killed process left open holds readers back until its timeout.
    [[nodiscard]] Duration read_timeout() const {
        return round.timeout() * 2 +
               (has_transactions(config) ? config.transaction_timeout : Duration{});
    }

    void read_logs(std::optional<FinalRead>& into) {
        FinalRead& last =
            into.emplace(setting, stage.access, clients_of(config) - 1, round.earlier);
        // Skip unsettled partitions, unless the round is stuck: it then fails anyway, and the logs
        // help to see why.
        for (std::uint32_t i = 0; i < cluster.partitions() && !stuck_; ++i) {
            if (!is_settled(i)) {
                last.leave_out(i, "it acknowledged no fresh message after the faults");
            }
        }
        Duration const timeout = read_timeout();
        if (!wait_for(timeout, [&] {
                for (std::uint32_t i = 0; i < cluster.partitions(); ++i) {
                    if (cluster.has_vanished(i)) {
                        last.on_vanished(i);
                    }
                }
                return last.work();
            })) {
            inconclusive_reasons_.push_back(fmt::format("the final read did not end within {}{}",
                                                        duration_text(timeout), wait_hint));
        }
        logs_ = last.logs();
    }

    void read() {
        enter(Phase::drain);
        clients.stop_consumers();
        std::optional<FinalRead> last;
        if (!config.members.empty() || !has_transactions(config)) {
            read_logs(last);
        }
        if (has_recovered_) {
            report(await_groups(logs_));
        }
        members.dismiss();
        wait_for(last_chance, [this] { return !members.has_processes() && !groups.is_busy(); });
        members.end();
        if (has_transactions(config)) {  // the processes have written until now
            read_logs(last);
        }
        Duration const timeout = read_timeout();
        if (has_recovered_ && !wait_for(timeout, [this] { return groups.read_final_offsets(); })) {
            inconclusive_reasons_.push_back(
                fmt::format("no coordinator told the offsets of its group within {}{}",
                            duration_text(timeout), wait_hint));
        }
        cluster.stop_watching();
        if (!wait_for(LiveRound::default_timeout, [this] { return observations.is_current(); })) {
            fail_with(ExitCode::environment, "librdkafka reports no statistics");
        }
        observations.record();
        last->record(recorder);
        drained_ = last->is_complete();
    }

    LiveOutcome judge() {
        LiveOutcome outcome;
        RunResult& result = outcome.result;
        result.plan = config.plan;
        result.wall_ns = scheduler.now().nanoseconds();
        result.stuck = stuck_;
        result.lives = hosts.lives();
        reports::History& history = recorder.history();
        complete_header(round.scenario, config, history);
        history.header.recorder = "brokersim live";
        history.config.retention = deletes_records(config);
        history.config.contiguous = false;  // clients do not see the offsets of control records
        history.config.leaders_recorded = true;
        judge_run(round.scenario, {.full_report = true, .history_json = &outcome.history}, *this,
                  history, result);
        std::string const deleted = unasked_deletion(result.judgement.sums);
        Violations of_logs = hosts.violations();
        of_logs.at(0, scheduler.now());
        if (!deleted.empty() && stage.is_own()) {
            of_logs.add("B11", 0, [&] { return std::string{deleted}; });
        }
        if (cluster.has_any_vanished()) {
            of_logs.add("B2", 0, [this] { return vanished_text(); });
        }
        round.earlier.compare(logs_, of_logs);
        if (!clients.has_unanswered() && result.judgement.sums.extra_legal > 0) {
            observations.check_totals(config.run_id, logs_, of_logs);
        }
        result.violations.insert_range(result.violations.begin(), of_logs.list());
        if (!deleted.empty()) {
            inconclusive_reasons_.push_back(
                deleted + "; they are lost, unless the cluster's own retention explains it");
        } else if (std::string fatal = clients.fatal_error(); !fatal.empty()) {
            inconclusive_reasons_.push_back(std::move(fatal));
        }
        if (has_transactions(config) && result.judgement.transactions.committed == 0) {
            inconclusive_reasons_.push_back("no transaction committed" + members.last_trouble());
        }
        judge_failover(outcome);
        result.inconclusive_reasons = inconclusive_reasons_;
        decide(round.scenario, *this, history,
               {.drained = drained_,
                .faults_excuse = stage.is_own(),
                .has_probes = result.probe(broker::Probe::ack_sent) > 0},
               result);
        if (result.verdict == RunVerdict::fail) {
            result.inconclusive_reasons.clear();
        }
        outcome.has_recovered = has_recovered_;
        outcome.has_vanished = cluster.has_any_vanished();
        outcome.logs = std::move(logs_);
        return outcome;
    }

    [[nodiscard]] std::string vanished_text() const {
        std::uint64_t messages = 0;
        std::vector<std::string> names;
        for (const broker::TopicConfig& topic : topics.topics()) {
            std::vector<std::string> labels;
            for (std::uint32_t i = 0; i < topic.partitions; ++i) {
                broker::PartitionId const id = topics.first_of(topic) + i;
                if (cluster.has_vanished(id.value())) {
                    messages += clients.acknowledged_in(id.value());
                    labels.push_back(topics.label(id));
                }
            }
            if (labels.size() == topic.partitions) {
                labels = {"topic " + topic.name};
            }
            names.insert(names.end(), labels.begin(), labels.end());
        }
        return fmt::format(
            "{} acknowledged messages are gone with {}, which no broker has known for {} s",
            messages, fmt::join(names, ", "), LiveCluster::denied_for.count());
    }

    void judge_failover(LiveOutcome& outcome) {
        Failover const failover = failover_of(
            round.scenario.expect, draw_run(round.scenario, round.seed).topics, config.plan);
        if (failover == Failover::none) {
            return;
        }
        outcome.had_failover = cluster.leader_changes() > changes_in_warm_up_;
        // A missing failover makes the round inconclusive on an existing cluster. With local
        // brokers, the scenario's expected probes already check for it.
        if (!*outcome.had_failover && failover == Failover::expected && !stage.is_own()) {
            inconclusive_reasons_.emplace_back(
                "the scenario expects a failover, and none happened");
        }
    }

    /// Describes records that the brokers deleted although the scenario has no retention or
    /// deletion; empty if there are none. The judge cannot report them, since it excuses every
    /// message below the log start.
    [[nodiscard]] std::string unasked_deletion(const reports::Sums& sums) const {
        if (deletes_records(config)) {
            return "";
        }
        std::int64_t const acked = sums.below_start + round.earlier.deleted(logs_);
        // If no acknowledged record was deleted, count the offsets that the log start has passed:
        // with acks=0, no client may have seen the records.
        std::int64_t const deleted = acked > 0 ? acked : round.earlier.deleted_offsets(logs_);
        return deleted == 0
                   ? ""
                   : fmt::format(
                         "the log start has passed {} {}, although the scenario deletes no records",
                         deleted, acked > 0 ? "acknowledged messages" : "offsets");
    }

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
    Trace trace{&round.timeline};
    return LiveRun{round, trace}.play();
}

}  // namespace brokersim
