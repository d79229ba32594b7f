// Runs each instance of a member as a child process, which signals and orders control.
#include "sim/live/live_members.h"

#include "faults/engine/reach.h"
#include "sim/live/kafka.h"
#include "sim/live/member_program.h"
#include "sim/live/proxies.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

namespace brokersim {
namespace {

using broker::operator""_s;

constexpr Duration restart_after = 1_s;  // a supervisor's delay after a fatal error

/// Formats a time for librdkafka, which accepts an hour at most for the timers of a member.
std::string timer(Duration time) {
    return milliseconds(std::min(time, 3600_s).nanoseconds());
}

std::vector<std::pair<std::string, std::string>> kafka_settings_of(const RunConfig& run,
                                                                   std::uint32_t member,
                                                                   const std::string& group) {
    constexpr std::array assignors = {"range", "roundrobin", "cooperative-sticky"};
    const MemberConfig& config = run.members[member];
    std::vector<std::pair<std::string, std::string>> settings = {
        {"group.id", group},
        {"partition.assignment.strategy",
         assignors[static_cast<std::size_t>(run.groups[config.group].assignor)]},
        {"session.timeout.ms", timer(config.session_timeout)},
        {"heartbeat.interval.ms", timer(config.heartbeat_every)},
        {"max.poll.interval.ms", timer(config.max_poll_interval)},
        {"socket.timeout.ms", timer(std::clamp(config.session_timeout, 2_s, 300_s))},
        {"enable.auto.commit", "false"},
        {"auto.offset.reset", "error"},
        {"check.crcs", "true"},
        {"fetch.min.bytes", std::to_string(run.fetch_min_bytes)},
        {"fetch.wait.max.ms", "100"},
        {"fetch.error.backoff.ms", "50"},
        {"fetch.message.max.bytes", std::to_string(std::max(run.fetch_bytes, 1))}};
    if (config.is_static) {
        settings.emplace_back("group.instance.id", fmt::format("member-{}", member + 1));
    }
    return settings;
}

/// Leaves the addresses and the settings of librdkafka to the caller.
MemberSettings settings_of(const RunConfig& run, std::uint32_t member, std::uint32_t instance) {
    constexpr std::size_t handling_draws = 1'000;
    const MemberConfig& config = run.members[member];
    MemberSettings settings{.instance = instance,
                            .commit = config.commit,
                            .commits_while_handling = config.client == MemberClient::librdkafka,
                            .commit_every_ns = config.commit_every.nanoseconds(),
                            .offset_reset = config.offset_reset,
                            .poll_records = config.poll_records};
    for (const broker::TopicConfig& topic : run.topics) {
        settings.topics.emplace_back(topic.name, topic.partitions);
    }
    broker::Random random{run.seed, "member.handling_time", instance};
    bool const is_fixed = config.handling_time.kind() == Distribution::Kind::fixed;
    while (settings.handling_ns.size() < (is_fixed ? 1 : handling_draws)) {
        settings.handling_ns.push_back(config.handling_time.draw(random));
    }
    return settings;
}

}  // namespace

void LiveMembers::Instance::send_orders() const {
    if (process != nullptr) {
        send_message(process->orders.near(), encode_message(orders));
    }
}

LiveMembers::LiveMembers(const Setting& setting, std::string brokers, LiveGroups& groups,
                         const EarlierRounds& earlier, Observations& observations)
    : MemberControl{setting.config},
      setting_{setting},
      brokers_{std::move(brokers)},
      groups_{groups},
      earlier_{earlier},
      observations_{observations},
      members_(setting.config.members.size()),
      troubles_(setting.config.groups.size()),
      read_below_(setting.topics.partitions().size()) {}

void LiveMembers::start_early() {
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        if (setting_.config.members[member].join_after == Duration{}) {
            start(member);
        }
    }
}

void LiveMembers::begin() {
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        if (members_[member].instances == 0) {
            members_[member].starts_at =
                setting_.now() + setting_.config.members[member].join_after;
        }
    }
}

void LiveMembers::heal() {
    hurries_ = true;
    for (Instance& instance : instances_) {
        instance.orders.hurries = true;
        instance.send_orders();
    }
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        start(member);
    }
}

void LiveMembers::dismiss() {
    members_.assign(members_.size(), {});
    for (Instance& instance : instances_) {
        instance.orders.leaves = true;
        instance.send_orders();
    }
}

void LiveMembers::end() {
    dismiss();
    for (Instance& instance : instances_) {
        if (instance.process != nullptr) {
            instance.process->child->kill();
        }
    }
    while (has_processes()) {
        work();
    }
}

void LiveMembers::work() {
    // Look for exits first, so that the reports of an ended process are complete.
    std::vector<Instance*> ended;
    for (Instance& instance : instances_) {
        if (instance.process != nullptr && instance.process->child->try_wait()) {
            ended.push_back(&instance);
        }
    }
    // Return in time even if members report without a pause; the exits then wait.
    constexpr int at_once_max = 10'000;
    for (int i = 0; std::optional<std::string> const text = receive_message(reports_.near()); ++i) {
        std::optional<MemberReport> const report = decode_message<MemberReport>(*text);
        if (!report) {
            fail_with(ExitCode::environment, "a member wrote: {}", *text);
        }
        take(*report);
        if (i == at_once_max) {
            return;
        }
    }
    for (Instance* const instance : ended) {
        on_exit(*instance);
    }
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        if (members_[member].starts_at.value_or(Time::never()) <= setting_.now()) {
            start(member);
        }
    }
}

void LiveMembers::take(const MemberReport& report) {
    using enum MemberReport::Kind;
    Instance& instance = instances_[report.instance];
    std::uint32_t const group = setting_.config.members[instance.member].group;
    std::uint32_t const coordinator = groups_.coordinator_of(group).value_or(0);
    instance.log.take(report);
    if (report.kind == polled) {
        std::int64_t& end = read_below_[report.entries.front().partition];
        end = std::max(end, report.entries.front().offset + 1);
    } else if (report.kind == joining) {
        setting_.faults.tell("member_joining", coordinator);
    } else if (report.kind == committed || report.kind == recommitted) {
        setting_.faults.tell("offsets_committed", coordinator);
    } else if (report.kind == assigned || report.kind == revoked) {
        std::string text = report.entries.empty() ? "owns nothing" : "owns";
        for (const MemberEntry& entry : report.entries) {
            text += " " + setting_.topics.label(broker::PartitionId{entry.partition});
        }
        note(instance, report.generation < 0
                           ? text
                           : fmt::format("{} in generation {}", text, report.generation));
        if (report.kind == assigned) {
            setting_.faults.tell("member_assigned", coordinator);
        }
    } else if (report.kind == commit_failed) {
        note(instance, "fails to commit: " + report.text);
    } else if (report.kind == troubled && report.text != troubles_[group]) {
        troubles_[group] = report.text;
        note(instance, report.text);
    }
}

void LiveMembers::on_exit(Instance& instance) {
    ExitStatus const status = instance.process->child->wait();
    instance.process.reset();
    instance.log.on_exit();
    bool const was_fatal = status.exited_with(1);
    if (!was_fatal && !status.exited_with(0) && !status.died_of(SIGKILL)) {
        fail_with(ExitCode::environment, "the process of member {} ended with code {}",
                  instance.name, status.shell_code());
    }
    note(instance, status.exited_with(0) ? "has left" : was_fatal ? "has given up" : "is dead");
    if (Member& member = members_[instance.member]; member.running == &instance) {
        member.running = nullptr;
        member.starts_at = setting_.now() + restart_after;
    }
}

void LiveMembers::note(const Instance& instance, std::string_view text) const {
    setting_.trace.line([&] { return fmt::format("{} {}", instance.name, text); });
}

bool LiveMembers::have_joined() const {
    return std::ranges::all_of(instances_, [](const Instance& instance) {
        return instance.process == nullptr || instance.log.has_been_assigned();
    });
}

bool LiveMembers::has_pending_starts() const {
    return std::ranges::any_of(members_,
                               [](const Member& one) { return one.starts_at.has_value(); });
}

bool LiveMembers::has_processes() const {
    return std::ranges::any_of(instances_,
                               [](const Instance& one) { return one.process != nullptr; });
}

std::string LiveMembers::why_behind(const FinalLogs& logs) const {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        auto const log = logs.find(setting_.topics.label(info.id));
        if (log == logs.end() || log->second.records.empty()) {
            continue;
        }
        std::int64_t const last = log->second.records.back().offset;
        std::vector<std::int64_t> finished(group_count(), -1);
        for (const Instance& instance : instances_) {
            std::int64_t& below = finished[setting_.config.members[instance.member].group];
            below = std::max(below, instance.log.finished_below(info.id.value()).value_or(-1));
        }
        for (std::uint32_t group = 0; group < finished.size(); ++group) {
            if (finished[group] > last) {
                continue;
            }
            const std::string& trouble = troubles_[group];
            return fmt::format("group {} has not read {} up to offset {}: {}{}",
                               setting_.config.groups[group].name, log->first, last,
                               finished[group] < 0
                                   ? "no member reads the partition"
                                   : fmt::format("it stands at {}", finished[group]),
                               trouble.empty() ? "" : fmt::format(" (last error: {})", trouble));
        }
    }
    return "";
}

bool LiveMembers::is_in(std::uint32_t member, MemberPhase phase) const {
    const Instance* const running = members_[member].running;
    return running != nullptr && running->log.is_in(phase);
}

void LiveMembers::crash(std::uint32_t member) {
    if (Instance* const instance = std::exchange(members_[member].running, nullptr)) {
        instance->process->child->kill();
    }
}

void LiveMembers::leave(std::uint32_t member) {
    if (Instance* const instance = std::exchange(members_[member].running, nullptr)) {
        instance->orders.leaves = true;
        instance->send_orders();
    }
}

void LiveMembers::start(std::uint32_t member) {
    Member& state = members_[member];
    if (state.running != nullptr && !state.running->is_stopped && !state.running->orders.stalls) {
        return;
    }
    const RunConfig& run = setting_.config;
    std::uint32_t const group = run.members[member].group;
    MemberSettings settings =
        settings_of(run, member, static_cast<std::uint32_t>(instances_.size()));
    settings.brokers = brokers_;
    settings.client_id = name_of_client(client_of(member));
    settings.kafka = kafka_settings_of(run, member, groups_.name_of(group));
    std::string const name = fmt::format("{}/{}.{}", run.groups[group].name,
                                         target_of(member).number, ++state.instances);
    Instance& instance = instances_.emplace_back(
        Instance{.member = member,
                 .name = name,
                 .log = {setting_, observations_, earlier_, name, run.groups[group].name,
                         run.members[member]},
                 .orders = {.hurries = hurries_, .dropped_topic = state.dropped_topic},
                 .process = std::make_unique<Process>()});
    instance.send_orders();
    int const orders = instance.process->orders.far();
    std::string const program = own_executable();
    // Keep Ctrl-C from the member, since this program ends its members itself.
    Subprocess& child = instance.process->child.emplace(
        Program{.path = program,
                .words = {program, std::string{member_word}, encode_message(settings),
                          std::to_string(orders)},
                .passed_descriptor = orders},
        SubprocessOptions{.input = SubprocessOptions::Input::empty,
                          .output = SubprocessOptions::Output::file,
                          .file = reports_.far(),
                          .group = SubprocessOptions::Group::own_group});
    if (!child.was_started()) {
        fail_with(ExitCode::environment, "no process could be started: {}",
                  std::strerror(child.wait().number));
    }
    state.running = &instance;
    state.starts_at.reset();
    note(instance, "starts");
}

void LiveMembers::stall(std::uint32_t member, StallPart part) {
    Instance* const instance = members_[member].running;
    if (instance == nullptr) {
        return;
    }
    if (part == StallPart::process) {
        instance->is_stopped = true;
        instance->process->child->signal(SIGSTOP);
    } else {
        instance->orders.stalls = true;
        instance->send_orders();
    }
}

void LiveMembers::resume(std::uint32_t member) {
    for (Instance& instance : instances_) {
        if (instance.member == member && instance.process != nullptr) {
            instance.is_stopped = false;
            instance.orders.stalls = false;
            instance.process->child->signal(SIGCONT);
            instance.send_orders();
        }
    }
}

void LiveMembers::resubscribe(std::uint32_t member, std::optional<std::uint64_t> seed) {
    std::int64_t& dropped = members_[member].dropped_topic;
    std::size_t const topics = setting_.config.topics.size();  // playable.h requires two
    if (seed) {
        auto const drawn = static_cast<std::int64_t>(*seed % topics);
        dropped = drawn != dropped ? drawn : (drawn + 1) % static_cast<std::int64_t>(topics);
    } else {
        dropped = -1;
    }
    for (Instance& instance : instances_) {
        if (instance.member == member) {
            instance.orders.dropped_topic = dropped;
            instance.send_orders();
        }
    }
}

void LiveMembers::administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                             std::uint64_t seed) {
    broker::Random random{seed, "group_admin.offsets", 0};
    std::vector<std::int64_t> offsets;
    for (std::int64_t const end : read_below_) {
        offsets.push_back(random.between(std::int64_t{0}, end));
    }
    groups_.administer(element, group, action, std::move(offsets));
}

std::optional<std::uint32_t> LiveMembers::coordinator_of(std::uint32_t group,
                                                         const ClusterView& cluster) const {
    std::optional<std::uint32_t> const host = groups_.coordinator_of(group);
    return host && cluster.is_up(*host) ? host : std::nullopt;
}

}  // namespace brokersim
