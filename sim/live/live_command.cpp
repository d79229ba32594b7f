// Plays the rounds of each scenario: sets up their brokers, prints results and keeps their files.
#include "sim/live/live_command.h"

#include "broker_core/base/hash.h"
#include "files/write_file.h"
#include "scenarios/src/format/library.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/live/cluster_fit.h"
#include "sim/live/foreign_brokers.h"
#include "sim/live/foreign_topics.h"
#include "sim/live/live_run.h"
#include "sim/live/live_text.h"
#include "sim/live/local_brokers.h"
#include "sim/live/probe_gaps.h"
#include "sim/live/stretch.h"
#include "sim/process/exit_code.h"
#include "sim/process/stop_signal.h"
#include "sim/selection/expectations.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <mutex>
#include <thread>

namespace brokersim {
namespace {

/// Where the brokers of all rounds come from.
struct Source {
    LivePlace place = LivePlace::local;
    Executables executables;             // for LivePlace::local
    std::vector<BrokerAddress> brokers;  // the existing cluster's brokers, for LivePlace::cluster
    KafkaAccess cluster;
    BrokerCommands commands;
    std::uint32_t topic_partitions = 0;  // the partition count of --topic
    EarlierRounds earlier;               // the rounds that have written to --topic
    bool is_unusable = false;  // a round has left the cluster broken, or in an unknown state
};

KafkaAccess access_of(const LiveCommand& command) {
    if (command.properties.empty()) {
        return {command.cluster};
    }
    auto [access, ignored] = read_properties(command.properties);
    access.brokers = command.cluster.empty() ? access.brokers : command.cluster;
    if (access.brokers.empty()) {
        fail_with(ExitCode::usage, "{} has no bootstrap.servers: name them with --cluster",
                  command.properties);
    }
    say(command.quiet || ignored.empty()
            ? ""
            : fmt::format("{}: the scenario decides, so these are ignored: {}\n",
                          command.properties, fmt::join(ignored, " ")));
    return access;
}

Source source_of(const LiveCommand& command) {
    Source source;
    if (command.has_cluster()) {
        source.place = LivePlace::cluster;
        source.commands = parse_commands(command.commands);
        source.cluster = access_of(command);
        source.brokers = brokers_of(source.cluster, command.topic);
        if (!command.topic.empty()) {
            for (std::int64_t const end : ends_of_empty(source.cluster, command.topic)) {
                source.earlier.begin_at(
                    fmt::format("{}/{}", command.topic, source.topic_partitions), end);
                ++source.topic_partitions;
            }
        }
    }
    return source;
}

class Timeline final : public TraceSink {
public:
    void line(std::uint64_t /*event*/, Time time, std::string_view what) override {
        origin_ = what == "-- run" ? time : origin_;
        lines_.emplace_back(time, what);
    }
    /// The times count from the start of the run phase, if it has begun.
    [[nodiscard]] std::string text() const {
        std::string text;
        for (const auto& [time, what] : lines_) {
            text += fmt::format("{:>10.3f} s  {}\n",
                                static_cast<double>((time - origin_).nanoseconds()) / 1e9, what);
        }
        return text;
    }

private:
    std::vector<std::pair<Time, std::string>> lines_;
    Time origin_;
};

class Rounds {
public:
    Rounds(const LiveCommand& command, const Scenario& scenario, Source& source,
           const StopSignal& signal)
        : command_{command}, scenario_{scenario}, source_{source}, signal_{signal} {}

    /// The adapted configuration of the first round; other rounds differ in their random choices.
    [[nodiscard]] Adapted first() const { return adapted(seeds().front()); }

    ExitCode play() {
        remove_old_rounds();
        std::vector<std::uint64_t> const all = seeds();
        std::vector<std::thread> threads;
        // Rounds on a shared cluster must not overlap: each would suffer the faults of the others
        // without knowing of them.
        std::uint64_t const jobs = source_.place == LivePlace::cluster ? 1 : command_.jobs;
        for (std::uint64_t i = 0; i < std::min<std::uint64_t>(jobs, all.size()); ++i) {
            threads.emplace_back([this, &all] {
                for (std::size_t at = next_++; at < all.size() && !failed_ && !source_.is_unusable;
                     at = next_++) {
                    play_one(at + 1, all[at]);
                }
            });
        }
        for (std::thread& thread : threads) {
            thread.join();
        }
        bool const has_finding =
            outcome_.failed > 0 && scenario_.expect.kind == ExpectSpec::Kind::holds;
        if (failed_ && !has_finding) {
            return code_;
        }
        Scenario judged = scenario_;
        judged.expect.sometimes.clear();  // a few rounds need not reach what many seeds do
        return worse(code_, judge_seeds(judged, outcome_, {}).code);
    }
    /// How many rounds came to a verdict.
    [[nodiscard]] std::uint64_t played() const { return outcome_.seeds; }
    /// The probe counts, summed over the brokers of all rounds.
    [[nodiscard]] const broker::Probes& probes() const { return probes_; }
    [[nodiscard]] std::string summary(ExitCode code) const {
        std::string text =
            fmt::format("{:<44} {:>4} round{}  {:>4} pass", scenario_.name, outcome_.seeds,
                        outcome_.seeds == 1 ? " " : "s", outcome_.passed);
        text += outcome_.failed > 0 ? fmt::format("  {} fail", outcome_.failed) : "";
        text += outcome_.voided > 0 ? fmt::format("  {} void", outcome_.voided) : "";
        text += outcome_.inconclusive > 0 ? fmt::format("  {} inconclusive", outcome_.inconclusive)
                                          : "";
        text += scenario_.expect.kind == ExpectSpec::Kind::holds
                    ? ""
                    : fmt::format("  found as expected in {}", outcome_.expected);
        text += outcome_.never_sent > 0 ? fmt::format("  no time to send {} of {} messages",
                                                      outcome_.never_sent, outcome_.asked)
                                        : "";
        text +=
            without_failover_ > 0 ? fmt::format("  {} without failover", without_failover_) : "";
        return text + fmt::format("  {}  {}\n", sums_text(sums_),
                                  code == ExitCode::ok ? "ok" : "NOT AS EXPECTED");
    }

private:
    [[nodiscard]] std::vector<std::uint64_t> seeds() const {
        return seeds_of(scenario_, command_.seed.value_or(0), command_.rounds);
    }

    [[nodiscard]] Adapted adapted(std::uint64_t seed) const {
        RunConfig config = draw_run(scenario_, seed);
        stretch(config, command_.stretch);
        if (source_.place == LivePlace::cluster) {
            fit_to_cluster(config, {.brokers = static_cast<std::uint32_t>(source_.brokers.size()),
                                    .topic = command_.topic,
                                    .topic_partitions = source_.topic_partitions,
                                    .rate = command_.rate});
        }
        return adapt_to_machines(scenario_, std::move(config), source_.place, command_.without);
    }

    LiveStage build(const Adapted& adapted, const std::string& folder, const Setting& setting,
                    std::function<void(std::uint32_t)> on_arrival) const {
        LiveStage stage;
        if (source_.place == LivePlace::cluster) {
            stage.brokers = std::make_unique<ForeignBrokers>(
                source_.cluster, source_.brokers, source_.commands,
                std::chrono::nanoseconds{command_.recovery_wait_ns.value_or(0)}, setting.trace);
            stage.access = stage.watch = source_.cluster;
            stage.direct = stage.advertised = source_.brokers;
            stage.limit = SendLimit{command_.rate};
            return stage;
        }
        stage.proxies = std::make_unique<Proxies>(setting, std::move(on_arrival));
        auto brokers = std::make_unique<LocalBrokers>(setting, *stage.proxies, source_.executables,
                                                      folder, adapted.flags);
        stage.direct = brokers->direct();
        stage.advertised = brokers->advertised();
        stage.access = {addresses_of(stage.advertised)};
        stage.watch = {addresses_of(stage.direct)};
        stage.brokers = std::move(brokers);
        return stage;
    }

    void play_one(std::size_t number, std::uint64_t seed) {
        std::string const folder =
            fmt::format("{}/{}/round-{}", command_.out, scenario_.name, number);
        Timeline timeline;
        try {
            std::filesystem::remove_all(folder);
            std::filesystem::create_directories(folder);
            Adapted const plan = adapted(seed);
            LiveOutcome played = plan.obstacles.empty()
                                     ? play_on_stage(plan, seed, folder, timeline)
                                     : refused(plan, seed);
            finish(number, folder, played, timeline.text());
            end_if_unfit(played);
            return;
        } catch (const CommandError& error) {
            fail(error.code, error.what());
            if (!timeline.text().empty()) {
                (void)write_file(folder + "/timeline.txt", timeline.text());
            }
        } catch (const std::filesystem::filesystem_error& error) {
            fail(ExitCode::environment, error.what());
        }
        if (!command_.keep) {
            remove_data(folder);
        }
    }

    LiveOutcome play_on_stage(const Adapted& plan, std::uint64_t seed, const std::string& folder,
                              Timeline& timeline) {
        bool const makes_topics = source_.place == LivePlace::cluster && command_.topic.empty();
        if (makes_topics) {
            create_topics(source_.cluster, plan.config.topics,
                          plan.config.tuning.wal.segment_bytes);
        }
        LiveRound const round{
            scenario_,
            seed,
            plan,
            source_.earlier,
            timeline,
            [&](const Setting& setting, std::function<void(std::uint32_t)> on_arrival) {
                return build(plan, folder, setting, std::move(on_arrival));
            },
            [this] { return signal_.asked() || failed_; },
            command_.recovery_wait_ns ? std::optional{Duration{*command_.recovery_wait_ns}}
                                      : std::nullopt};
        LiveOutcome played;
        try {
            played = play_live(round);
        } catch (const CommandError&) {
            say(makes_topics ? staying_text(plan) : "");
            throw;
        }
        for (const std::string& group : played.staying_groups) {
            say(fmt::format("brokersim: group {} stays on the cluster\n", group));
        }
        if (!command_.topic.empty()) {
            source_.earlier.add(plan.config, std::move(played.logs));
        }
        if (makes_topics && !played.has_recovered) {
            say(staying_text(plan));
        } else if (makes_topics && !command_.keep) {
            try {
                delete_topics(source_.cluster, plan.config.topics);
            } catch (const CommandError& error) {
                // No further round begins, but this round's verdict counts.
                fail(error.code, error.what());
            }
        }
        return played;
    }

    static std::string staying_text(const Adapted& plan) {
        std::string text;
        for (const broker::TopicConfig& topic : plan.config.topics) {
            text += fmt::format("brokersim: topic {} stays on the cluster\n", topic.name);
        }
        return text;
    }

    /// Ends all rounds if the cluster has not recovered or the topic of --topic has vanished.
    /// Another fault could cost a cluster that still lacks a broker its quorum.
    void end_if_unfit(const LiveOutcome& played) {
        bool const lacks_topic = played.has_vanished && !command_.topic.empty();
        if (source_.place == LivePlace::cluster && (lacks_topic || !played.has_recovered)) {
            source_.is_unusable = true;
            say(fmt::format(
                "brokersim: no further round begins, because {}\n",
                lacks_topic ? "the topic has vanished" : "the cluster has not recovered"));
        }
    }

    /// The void result of a round whose scenario real machines cannot play.
    LiveOutcome refused(const Adapted& plan, std::uint64_t seed) const {
        LiveOutcome outcome;
        outcome.result.scenario = scenario_.name;
        outcome.result.seed = seed;
        outcome.result.verdict = RunVerdict::void_run;
        for (const Obstacle& obstacle : plan.obstacles) {
            outcome.result.add_void(VoidReason::fault_refused,
                                    fmt::format("{} (--without {})", obstacle.text, obstacle.word));
        }
        return outcome;
    }

    void finish(std::size_t number, const std::string& folder, const LiveOutcome& played,
                const std::string& timeline) {
        const RunResult& result = played.result;
        bool const expected = is_expected(scenario_, RunOptions{}, result);
        bool const kept = command_.keep || !expected || result.verdict == RunVerdict::fail;
        std::string const report = live_report(played);
        if (kept && !(write_file(folder + "/history.jsonl", played.history) &&
                      write_file(folder + "/timeline.txt", timeline) &&
                      write_file(folder + "/report.txt", report) &&
                      write_file(folder + "/report.html", live_page(played)))) {
            fail_with(ExitCode::environment, "{} cannot be written", folder);
        }
        if (!kept) {
            std::filesystem::remove_all(folder);
        } else if (!command_.keep) {
            remove_data(folder);
        }
        std::scoped_lock const lock{mutex_};
        count(result, expected);
        without_failover_ += played.had_failover == false ? 1U : 0U;
        if (command_.json) {
            print_json_line(round_line(played, scenario_.hash));
        }
        LiveSums sums;
        sums.add(result.judgement);
        if (!command_.quiet || !expected) {
            say(fmt::format("round {:<3} {:<12} {}  {:.1f} s{}{}\n", number,
                            name_of(result.verdict), sums_text(sums),
                            static_cast<double>(result.wall_ns) / 1e9, remarks_text(played),
                            kept ? "  " + folder : ""));
        }
        if (command_.verbose || (!expected && !command_.quiet)) {
            say(report);
        }
    }

    void count(const RunResult& result, bool expected) {
        ++outcome_.seeds;
        outcome_.passed += result.verdict == RunVerdict::pass ? 1U : 0U;
        outcome_.failed += result.verdict == RunVerdict::fail ? 1U : 0U;
        outcome_.voided += result.verdict == RunVerdict::void_run ? 1U : 0U;
        outcome_.inconclusive += result.verdict == RunVerdict::inconclusive ? 1U : 0U;
        outcome_.expected += expected ? 1U : 0U;
        outcome_.asked += result.asked;
        outcome_.never_sent += result.never_sent;
        outcome_.excused += result.is_excused ? 1U : 0U;
        sums_.add(result.judgement);
        for (const NodeLife& life : result.lives) {
            probes_.add(life.probes);
        }
    }

    void remove_old_rounds() const {
        std::error_code ignored;  // a round fails later if it cannot create its folder
        for (const auto& entry :
             std::filesystem::directory_iterator{command_.out + "/" + scenario_.name, ignored}) {
            std::string const name = entry.path().filename().string();
            if (name.substr(0, name.find_last_not_of("0123456789") + 1) == "round-") {
                std::filesystem::remove_all(entry.path(), ignored);
            }
        }
    }

    /// Removes the brokers' data folders, which are large, and their probe files. Their text logs
    /// stay.
    static void remove_data(const std::string& folder) {
        std::error_code ignored;  // a failed removal only wastes disk space
        for (const auto& entry : std::filesystem::directory_iterator{folder, ignored}) {
            if (entry.is_directory(ignored) || entry.path().extension() == ".probes") {
                std::filesystem::remove_all(entry.path(), ignored);
            }
        }
    }

    void fail(ExitCode code, const std::string& text) {
        std::scoped_lock const lock{mutex_};
        if (!failed_.exchange(true)) {
            // Local rounds run in parallel and read source_, so only cluster rounds may write it.
            if (source_.place == LivePlace::cluster) {
                source_.is_unusable = true;
            }
            code_ = signal_.asked() ? signal_.exit_code() : code;
            say(fmt::format("brokersim: {}\n", text));
        }
    }

    const LiveCommand& command_;
    const Scenario& scenario_;
    Source& source_;
    const StopSignal& signal_;
    std::atomic<std::size_t> next_ = 0;
    std::atomic<bool> failed_ = false;
    std::mutex mutex_;
    ExitCode code_ = ExitCode::ok;
    reports::ChunkResult outcome_;
    LiveSums sums_;
    std::uint64_t without_failover_ = 0;  // rounds that should have had a failover and had none
    broker::Probes probes_;
};

/// The user's own brokers lack the scenario's planted bug, so the scenario must pass on them
/// instead of finding it.
void expect_of_users_brokers(const LiveCommand& command, Scenario& scenario) {
    if (scenario.plant.empty() || (command.brokerd.empty() && !command.has_cluster())) {
        return;
    }
    say(command.quiet ? ""
                      : fmt::format("{}: without the planted bug {}, so it has to pass\n",
                                    scenario.name, scenario.plant));
    scenario.plant.clear();
    scenario.expect = ExpectSpec{};
}

std::vector<Scenario> load_all(const LiveCommand& command) {
    std::vector<Scenario> scenarios;
    for (const std::string& name : command.scenarios) {
        FoundScenarios const found = find_scenario(name, library_roots());
        if (found.paths.empty()) {
            fail_with(ExitCode::scenario, "{}",
                      found.error.empty() ? name + ": no scenario found" : found.error);
        }
        for (const std::string& file : found.paths) {
            for (const std::string& path : with_children(file)) {
                std::optional<Scenario> scenario = load_scenario(path, command.json);
                if (!scenario) {
                    fail_with(ExitCode::scenario, "{} is not valid", path);
                }
                if (scenario->system != nullptr) {
                    fail_with(ExitCode::scenario,
                              "{} names a system, which only a simulation can play", path);
                }
                expect_of_users_brokers(command, *scenario);
                scenarios.push_back(std::move(*scenario));
            }
        }
    }
    return scenarios;
}

ExitCode play_scenario(const LiveCommand& command, Scenario scenario, Source& source,
                       const StopSignal& signal, broker::Probes& probes) {
    if (scenario.workload.has_transactions() && source.place == LivePlace::local) {
        fail_with(ExitCode::unsupported,
                  "{} has transactions, and brokerd has none; --cluster names brokers that do",
                  scenario.name);
    }
    if (scenario.workload.has_transactions() && !command.dry_run) {
        require_transactions(source.cluster);
    }
    if (source.place == LivePlace::local) {
        source.executables = {
            command.brokerd.empty() ? brokerd_executable(scenario.plant) : command.brokerd,
            command.previous_brokerd};
    }
    Rounds rounds{command, scenario, source, signal};
    Adapted const first = rounds.first();
    if (needs_previous_version(first.config) && command.previous_brokerd.empty()) {
        fail_with(ExitCode::usage,
                  "{} starts the previous version: name it with --previous-brokerd", scenario.name);
    }
    for (const Obstacle& obstacle : first.obstacles) {
        say(fmt::format("  cannot be played: {}; --without {} leaves it out\n", obstacle.text,
                        obstacle.word));
    }
    if (first.lacks_faults && scenario.expect.kind == ExpectSpec::Kind::voids) {
        say(command.quiet ? "" : "  without all its faults, the scenario has to pass\n");
        scenario.expect = ExpectSpec{};
    }
    for (const std::string& note : first.notes) {
        say(command.quiet ? "" : fmt::format("  {}\n", note));
    }
    if (source.place == LivePlace::cluster) {
        std::string const commands =
            commands_text(first.config.plan, source.commands, source.brokers);
        say(command.dry_run ? commands : "");
    }
    if (command.dry_run) {
        for (const Element& element : first.config.plan) {
            print_line(
                fmt::format("{} {} {}", element.id, name_of(element.kind), element.target.text));
        }
        return first.obstacles.empty() ? ExitCode::ok : ExitCode::inconclusive;
    }
    ExitCode const code = rounds.play();
    if (rounds.played() == 0) {
        return code;  // the reason has been printed already
    }
    say(rounds.summary(code));
    probes.add(rounds.probes());
    if (command.json) {
        print_json_line(probe_line(scenario.name, command.rounds, probe_counts(rounds.probes())));
    }
    return code;
}

}  // namespace

ExitCode live_command(const LiveCommand& command) {
    try {
        StopSignal signal;
        if (command.has_cluster()) {
            signal.catch_lost_output();  // a closed stdout must not leave the user's broker down
        }
        std::vector<Scenario> const scenarios = load_all(command);
        Source source = source_of(command);
        ExitCode code = ExitCode::ok;
        broker::Probes probes;
        for (const Scenario& scenario : scenarios) {
            code = worse(code, play_scenario(command, scenario, source, signal, probes));
            if (signal.asked()) {
                return signal.exit_code();
            }
            if (source.is_unusable) {
                return code;
            }
        }
        if (!command.against.empty() && !command.dry_run) {
            say(gaps_line(probes, command.against));
        }
        return code;
    } catch (const CommandError& error) {
        say(fmt::format("brokersim: {}\n", error.what()));
        return error.code;
    }
}

}  // namespace brokersim
