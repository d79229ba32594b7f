// Runs each instance of a member as a child process, which signals and orders control.
#include "sim/live/live_members.h"

#include "faults/engine/reach.h"
#include "sim/live/live_clients.h"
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

KafkaSettings consumer_settings(const RunConfig& run, std::uint32_t member,
                                const std::string& group) {
    constexpr std::array assignors = {"range", "roundrobin", "cooperative-sticky"};
    const MemberConfig& config = run.members[member];
    KafkaSettings settings = {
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

/// Values that an instance uses in turn.
std::vector<std::int64_t> draws_of(const Distribution& distribution, broker::Random random) {
    constexpr std::size_t draws_max = 1'000;
    std::vector<std::int64_t> draws(distribution.kind() == Distribution::Kind::fixed ? 1
                                                                                     : draws_max);
    std::ranges::generate(draws, [&] { return distribution.draw(random); });
    return draws;
}

}  // namespace

void LiveMembers::Instance::send_orders() const {
    if (process != nullptr) {
        send_message(process->orders.near(), encode_message(orders));
    }
}

LiveMembers::LiveMembers(const Setting& setting, const KafkaAccess& access, LiveGroups& groups,
                         const EarlierRounds& earlier, Observations& observations)
    : MemberControl{setting.config},
      setting_{setting},
      access_{access},
      groups_{groups},
      earlier_{earlier},
      observations_{observations},
      members_(setting.config.members.size() + setting.config.producers.size()),
      read_below_(setting.topics.partitions().size()) {
    observations.catch_up = [this] { take_reports(); };
}

LiveMembers::~LiveMembers() {
    observations_.catch_up = [] {};
}

const MemberConfig* LiveMembers::config_of(std::uint32_t member) const {
    const std::vector<MemberConfig>& all = setting_.config.members;
    return member < all.size() ? &all[member] : nullptr;
}

MemberSettings LiveMembers::settings_of(std::uint32_t member, const std::string& name) const {
    const RunConfig& run = setting_.config;
    const MemberConfig* const config = config_of(member);
    const ProducerConfig& producer = run.producers[config == nullptr ? client_of(member) : 0];
    auto const instance = static_cast<std::uint32_t>(instances_.size());
    MemberSettings settings{
        .instance = instance,
        .access = access_,
        .client_id = name_of_client(client_of(member)),
        .run_id = run.run_id,
        .payload_content = producer.payload_content,
        .payload_bytes = draws_of(run.payload, {run.seed, "member.payload", instance}),
        .transaction_ns = run.transaction_time.nanoseconds(),
        .aborts_ppb = run.transaction_aborts.parts_per_billion};
    for (const broker::TopicConfig& topic : run.topics) {
        settings.topics.emplace_back(topic.name, topic.partitions);
    }
    if (config == nullptr || config->commit == CommitMode::transaction) {
        settings.producer =
            transactional_settings(producer, run.transaction_timeout,
                                   fmt::format("brokersim-{:016x}-{}", run.run_id, name));
    }
    if (config != nullptr) {
        settings.consumer = consumer_settings(run, member, groups_.name_of(config->group));
        settings.commit = config->commit;
        settings.commits_while_handling = config->client == MemberClient::librdkafka;
        settings.commit_every_ns = config->commit_every.nanoseconds();
        settings.offset_reset = config->offset_reset;
        settings.poll_records = config->poll_records;
        settings.handling_ns =
            draws_of(config->handling_time, {run.seed, "member.handling_time", instance});
    }
    return settings;
}

void LiveMembers::send(std::uint32_t producer, std::uint32_t partition) {
    Member& member = members_[setting_.config.members.size() + producer];
    member.backlog_since = member.backlog.empty() ? setting_.now() : member.backlog_since;
    member.backlog.push_back(
        {.partition = partition,
         .message = {setting_.config.run_id, producer + 1, member.sequence++}});
}

void LiveMembers::maybe_order(Instance& instance) {
    constexpr Duration linger{500'000'000};  // after this, a transaction need not be full
    Member& member = members_[instance.member];
    if (member.backlog.empty() || instance.process == nullptr || !instance.log.has_started() ||
        instance.is_busy() || instance.is_stopped || instance.orders.stalls ||
        instance.orders.leaves) {
        return;
    }
    std::ptrdiff_t const full =
        setting_.config.producers[client_of(instance.member)].transaction_records;
    if (std::ssize(member.backlog) >= full || setting_.now() >= member.backlog_since + linger) {
        auto const end = member.backlog.begin() + std::min(full, std::ssize(member.backlog));
        instance.orders.messages.assign(member.backlog.begin(), end);
        member.backlog.erase(member.backlog.begin(), end);
        ++instance.orders.transactions;
        instance.send_orders();
    }
}

std::uint32_t LiveMembers::first_busy_producer() const {
    auto const waiting =
        std::ranges::find_if(members_, [](auto& one) { return !one.backlog.empty(); });
    auto const busy = std::ranges::find_if(instances_, &Instance::is_busy);
    return waiting != members_.end()
               ? client_of(static_cast<std::uint32_t>(waiting - members_.begin())) + 1
           : busy != instances_.end() ? client_of(busy->member) + 1
                                      : 0;
}

void LiveMembers::give_up() {
    for (Instance& instance : instances_) {
        members_[instance.member].backlog.clear();
        if (instance.is_busy()) {
            instance.process->child->kill();
        }
    }
}

std::string LiveMembers::last_trouble() const {
    return troubled_ == nullptr ? "" : fmt::format(" (last error: {})", troubled_->trouble);
}

void LiveMembers::start_early() {
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        if (config_of(member) == nullptr || config_of(member)->join_after == Duration{}) {
            start(member);
        }
    }
}

void LiveMembers::begin() {
    for (std::uint32_t member = 0; member < setting_.config.members.size(); ++member) {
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

bool LiveMembers::take_reports() {
    // Return in time even if members report without a pause. The socket holds fewer than these.
    constexpr int at_once_max = 10'000;
    for (int i = 0; i < at_once_max; ++i) {
        std::optional<std::string> const text =
            instances_.empty() ? std::nullopt : receive_message(reports_.near());
        if (!text) {
            return true;
        }
        std::optional<MemberReport> const report = decode_message<MemberReport>(*text);
        if (!report) {
            fail_with(ExitCode::environment, "a member wrote: {}", *text);
        }
        take(*report);
    }
    return false;
}

void LiveMembers::work() {
    // Look for exits first, so that the reports of an ended process are complete.
    std::vector<Instance*> ended;
    for (Instance& instance : instances_) {
        if (instance.process != nullptr && instance.process->child->try_wait()) {
            ended.push_back(&instance);
        }
    }
    if (!take_reports()) {
        return;  // the exits wait
    }
    for (Instance* const instance : ended) {
        on_exit(*instance);
    }
    for (Instance& instance : instances_) {  // the oldest first, so that zombies get work
        maybe_order(instance);
    }
    for (std::uint32_t member = 0; member < members_.size(); ++member) {
        if (members_[member].starts_at.value_or(Time::never()) <= setting_.now()) {
            start(member);
        }
    }
}

void LiveMembers::tell_faults(const Instance& instance, const MemberReport& report) const {
    using enum MemberReport::Kind;
    auto const is_done = [&](reports::OpKind op) {
        return report.kind == called && report.op == op && report.type == reports::OpType::ok;
    };
    if (is_done(reports::OpKind::send)) {
        setting_.faults.tell("ack_sent", 0);
        setting_.faults.tell("ack_all_sent", 0);
    } else if (report.kind == end_delivered) {
        setting_.faults.mark_effective(instance.delayed_by);
    } else if (const MemberConfig* const config = config_of(instance.member)) {
        std::uint32_t const coordinator = groups_.coordinator_of(config->group).value_or(0);
        if (report.kind == joining || report.kind == assigned) {
            setting_.faults.tell(report.kind == joining ? "member_joining" : "member_assigned",
                                 coordinator);
        } else if (report.kind == committed || report.kind == recommitted ||
                   is_done(reports::OpKind::commit_transaction)) {
            setting_.faults.tell("offsets_committed", coordinator);
        }
    }
}

void LiveMembers::take(const MemberReport& report) {
    using enum MemberReport::Kind;
    Instance& instance = instances_[report.instance];
    instance.log.take(report);
    if (report.kind == polled) {
        std::int64_t& end = read_below_[report.entries.front().partition];
        end = std::max(end, report.entries.front().offset + 1);
    } else if (report.kind == end_held || report.kind == end_delivered) {
        note(instance,
             report.kind == end_held ? "has its EndTxn held back" : "has its old EndTxn delivered");
    } else if (report.kind == assigned || report.kind == revoked) {
        std::string text = report.entries.empty() ? "owns nothing" : "owns";
        for (const MemberEntry& entry : report.entries) {
            text += " " + setting_.topics.label(broker::PartitionId{entry.partition});
        }
        note(instance, report.generation < 0
                           ? text
                           : fmt::format("{} in generation {}", text, report.generation));
    } else if (report.kind == commit_failed) {
        note(instance, "fails to commit: " + report.text);
    } else if (report.kind == troubled && report.text != instance.trouble) {
        instance.trouble = report.text;
        troubled_ = &instance;
        note(instance, report.text);
    }
    tell_faults(instance, report);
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
        return instance.process == nullptr || instance.log.has_started();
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
            if (auto const own = instance.log.finished_below(info.id.value())) {
                std::int64_t& below = finished[config_of(instance.member)->group];
                below = std::max(below, *own);
            }
        }
        for (std::uint32_t group = 0; group < finished.size(); ++group) {
            if (finished[group] > last) {
                continue;
            }
            return fmt::format("group {} has not read {} up to offset {}: {}{}",
                               setting_.config.groups[group].name, log->first, last,
                               finished[group] < 0
                                   ? "no member reads the partition"
                                   : fmt::format("it stands at {}", finished[group]),
                               last_trouble());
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
    const RunConfig& run = setting_.config;
    const MemberConfig* const config = config_of(member);
    if ((state.running != nullptr && !state.running->is_stopped && !state.running->orders.stalls) ||
        (config == nullptr && run.producers[client_of(member)].transaction_records == 0)) {
        return;
    }
    std::string const group = config == nullptr ? "" : run.groups[config->group].name;
    std::uint32_t const number = target_of(member).number;
    std::string const id =
        config == nullptr ? fmt::format("p{}", number) : fmt::format("{}/{}", group, number);
    std::string const name = fmt::format("{}.{}", id, ++state.instances);
    std::string const settings = encode_message(settings_of(member, id));
    Instance& instance = instances_.emplace_back(Instance{
        .member = member,
        .name = name,
        .log = {setting_,
                observations_,
                earlier_,
                {name, group, id},
                config == nullptr ? MemberConfig{.commit = CommitMode::transaction} : *config},
        .orders = {.hurries = hurries_, .dropped_topic = state.dropped_topic},
        .process = std::make_unique<Process>()});
    send_message(instance.process->orders.near(), settings);
    instance.send_orders();
    int const orders = instance.process->orders.far();
    std::string const program = own_executable();
    // Keep Ctrl-C from the member, since this program ends its members itself.
    Subprocess& child = instance.process->child.emplace(
        Program{.path = program,
                .words = {program, std::string{member_word}, std::to_string(orders)},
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

void LiveMembers::delay_end(std::uint32_t member, std::uint32_t element) {
    if (Instance* const instance = members_[member].running) {
        instance->orders.delays_end = true;
        instance->delayed_by = element;
        instance->send_orders();
    }
}

void LiveMembers::resume(std::uint32_t member) {
    for (Instance& instance : instances_) {
        if (instance.member == member && instance.process != nullptr) {
            instance.is_stopped = false;
            instance.orders.stalls = instance.orders.delays_end = false;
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
