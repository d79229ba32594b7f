// One meter follows messages, one consumers, one the state of the cluster, and one counts events.
#include "sim/kernel/meters.h"

#include "broker_core/base/check.h"
#include "reports/history/ack_gap.h"
#include "reports/history/op_names.h"
#include "scenarios/src/format/scalar.h"
#include "sim/devices/virtual_disk.h"
#include "sim/kernel/system_node.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <deque>
#include <map>
#include <ranges>
#include <set>

namespace brokersim {
namespace {

using reports::History;
using reports::OpKind;
using reports::OpType;

/// nullptr: the workload did not send it, as with a probe.
const Workload::Message* source_of(reports::ValueId value, const MeteredRun& of) {
    reports::MessageName name{};
    return of.history.names.message_name(value, name) ? of.workload.find(name.client, name.sequence)
                                                      : nullptr;
}

/// Tells the ops of one group's members from all others.
class GroupFilter {
public:
    /// Requires that it gets each op that it is to know, in their order.
    bool is_of(std::string_view group, const History::Op& op, const History& history) {
        if (reports::is_group_kind(op.kind)) {
            if (reports::TextId const stated = history.membership_of(op).group;
                stated != History::none && history.names.free_text(stated) == group) {
                members_.insert(op.process);
            }
        }
        return members_.contains(op.process);
    }

private:
    std::set<reports::ProcessId> members_;
};

/// Follows the messages that were sent in the window, however late they are answered or read.
class MessageMeter final : public Meter {
public:
    MessageMeter(Condition condition, const MeteredRun& of)
        : condition_{std::move(condition)}, of_{of} {}

    void add(const History::Op& op, const TimeWindow& window) override {
        if (row_.measure == Measure::ack_gap) {
            add_expired(Time{op.time}, window);
        }
        bool const is_reader =
            condition_.group.empty() || readers_.is_of(condition_.group, op, history_);
        if (op.kind == OpKind::send) {
            for (const reports::SendMop& sent : history_.sends(op)) {
                const Workload::Message* const source = source_of(sent.value, of_);
                if (is_part_of(history_.names.key_text(sent.key), condition_.logs) &&
                    counts(source)) {
                    add_send(op, sent, source, window);
                }
            }
        } else if (op.kind == OpKind::poll && row_.measure == Measure::delivery_time && is_reader) {
            for (const History::StoredPart& part : history_.parts(op)) {
                for (const reports::Record& record : history_.records(part.records)) {
                    if (auto const sent = messages_.extract(record.value)) {
                        add_time(op.time - sent.mapped().sent_ns);
                    }
                }
            }
        } else if (op.kind == OpKind::drain) {
            const History::StoredDrain& drain = history_.drain_of(op);
            if (drain.source != reports::DrainSource::vanished &&
                starts_.emplace(op.key, drain.start).second) {
                for (const reports::Record& record : history_.records(drain.records)) {
                    if (auto const sent = messages_.find(record.value); sent != messages_.end()) {
                        ++sent->second.copies;
                    }
                }
            }
        }
    }

    /// Adds the messages that never left their producer.
    void finish(const TimeWindow& window) override {
        std::vector<std::uint32_t> const logs = logs_of(condition_.logs, of_.run.config);
        for (const Workload::Message& message : of_.workload.messages()) {
            if (!window.has(message.at) || !counts(&message) || batched_.contains(message.number) ||
                !std::ranges::binary_search(logs, message.partition)) {
                continue;
            }
            ++failed_;
            if (row_.measure <= Measure::queue_time) {
                add_time(std::min(of_.run.config.producers[message.producer - 1].delivery_timeout,
                                  of_.run.now() - message.at)
                             .nanoseconds());
            }
        }
    }

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        constexpr std::int64_t second = 1'000'000'000;
        using enum Measure;
        Measure const what = row_.measure;
        if (what <= delivery_time) {
            return quantile();
        }
        if (what == lost || what == duplicates) {
            return in_final_read();
        }
        if (what == ack_gap) {
            return has_sends_ ? std::optional{gaps_.longest_at(now.nanoseconds())} : std::nullopt;
        }
        if (what == throughput) {
            Duration const length = std::min(now, window.until) - window.from;
            return acked_in_window_ * second /
                   std::max<std::int64_t>(length.nanoseconds() / 1000, 1);
        }
        if (what == ack_rate) {
            while (!recent_acks_.empty() && recent_acks_.front() <= now.nanoseconds() - second) {
                recent_acks_.pop_front();
            }
            return now - Duration{second} < faults_.began()
                       ? std::nullopt
                       : std::optional{std::ssize(recent_acks_) * 1000};
        }
        if (std::int64_t const answered = acked_ + failed_; what == failed_share) {
            return answered == 0 ? std::nullopt : std::optional{failed_ * 1'000'000'000 / answered};
        }
        return what == acked ? acked_ : failed_;
    }

private:
    struct Message {
        std::int64_t sent_ns = 0;
        reports::KeyId key = reports::no_key;
        bool is_waiting = false;
        bool is_acked = false;
        std::int64_t offset = reports::absent;
        std::int64_t copies = 0;  // in the final read
    };

    /// Whether the message is of the step and the producer that the condition names, if any.
    [[nodiscard]] bool counts(const Workload::Message* message) const {
        if (message == nullptr) {  // the probes of the settle phase wait, too
            return row_.measure == Measure::ack_gap && !condition_.producer &&
                   condition_.step.empty();
        }
        return (condition_.step.empty() ||
                condition_.step == of_.run.config.steps[message->step].id) &&
               (!condition_.producer || condition_.producer->number == message->producer);
    }

    void add_send(const History::Op& op, const reports::SendMop& sent,
                  const Workload::Message* source, const TimeWindow& window) {
        if (op.type == OpType::invoke) {
            Time const sent_at = source == nullptr ? Time{op.time} : source->at;
            bool const waits = reports::awaits_ack(history_, op);
            if (!window.has(sent_at) ||
                !messages_.emplace(sent.value, Message{sent_at.nanoseconds(), sent.key, waits})
                     .second) {
                return;
            }
            batched_.insert(source == nullptr ? SIZE_MAX : source->number);
            if (row_.measure == Measure::queue_time) {
                add_time(op.time - sent_at.nanoseconds());
            }
            if (waits) {
                has_sends_ = true;
                gaps_.on_send(sent.key, op.time);
            }
            return;
        }
        bool const is_acked = op.type == OpType::ok && reports::awaits_ack(history_, op);
        acked_in_window_ += is_acked && window.has(Time{op.time}) ? 1 : 0;
        if (is_acked && row_.measure == Measure::ack_rate) {
            recent_acks_.push_back(op.time);
        }
        auto const known = messages_.find(sent.value);
        if (known == messages_.end() || !std::exchange(known->second.is_waiting, false)) {
            return;
        }
        known->second.is_acked = is_acked;
        known->second.offset = sent.offset;
        ++(is_acked ? acked_ : failed_);
        is_acked ? gaps_.on_ack(sent.key, op.time) : gaps_.on_failure(sent.key, op.time);
        if (row_.measure == Measure::latency) {
            add_time(op.time - known->second.sent_ns);
        }
    }

    /// A producer that knows no leader gives messages up before the history has them.
    void add_expired(Time now, const TimeWindow& window) {
        for (; expired_ < of_.workload.messages().size(); ++expired_) {
            const Workload::Message& message = of_.workload.messages()[expired_];
            const ProducerConfig& producer = of_.run.config.producers[message.producer - 1];
            Time const end = message.at + producer.delivery_timeout;
            if (end >= now) {
                return;
            }
            if (!batched_.contains(message.number) && window.has(message.at) && counts(&message) &&
                producer.acks != ProducerAcks::none && producer.pause_for == Duration{} &&
                is_part_of(labels_[message.partition], condition_.logs)) {
                for (reports::KeyId key = 0; key < history_.names.key_count(); ++key) {
                    if (history_.names.key_text(key) == labels_[message.partition]) {
                        has_sends_ = true;
                        gaps_.on_send(key, end.nanoseconds());
                        gaps_.on_failure(key, end.nanoseconds());
                    }
                }
            }
        }
    }

    void add_time(std::int64_t ns) {
        times_.push_back(ns);
        longest_ = std::max(longest_.value_or(0), ns);
    }

    /// By nearest rank.
    std::optional<std::int64_t> quantile() {
        if (row_.per_mille == 1000 || times_.empty()) {
            return longest_;
        }
        auto const at = times_.begin() + (std::ssize(times_) * row_.per_mille + 999) / 1000 - 1;
        std::ranges::nth_element(times_, at);
        return *at;
    }

    [[nodiscard]] std::optional<std::int64_t> in_final_read() const {
        std::optional<std::int64_t> count;
        for (const Message& message : messages_ | std::views::values) {
            if (auto const start = starts_.find(message.key); start != starts_.end()) {
                // An acknowledgement without an offset proves a loss only if nothing was deleted.
                bool const is_kept = message.offset >= start->second || !history_.config.retention;
                count =
                    count.value_or(0) + (row_.measure == Measure::duplicates
                                             ? std::max<std::int64_t>(message.copies - 1, 0)
                                             : message.is_acked && message.copies == 0 && is_kept);
            }
        }
        return count;
    }

    Condition condition_;
    const MeasureRow& row_ = *condition_.row;
    GroupFilter readers_;
    MeteredRun of_;
    std::vector<std::string> labels_ = log_labels(of_.run.config);
    const FaultEngine& faults_ = of_.run.faults;
    const History& history_ = of_.history;
    std::map<reports::ValueId, Message> messages_;
    std::map<reports::KeyId, std::int64_t> starts_;  // of the final reads
    std::vector<std::int64_t> times_;
    std::optional<std::int64_t> longest_;
    std::deque<std::int64_t> recent_acks_;
    reports::GapFinder gaps_;
    bool has_sends_ = false;
    std::set<std::size_t> batched_;  // by their places among the workload's messages
    std::size_t expired_ = 0;        // those before this place have had their time
    std::int64_t acked_ = 0;
    std::int64_t failed_ = 0;
    std::int64_t acked_in_window_ = 0;
};

class ConsumerMeter final : public Meter {
public:
    /// Without a group, it follows the consumers of a run without groups.
    ConsumerMeter(const Condition& condition, const MeteredRun& of)
        : measure_{condition.row->measure},
          group_{condition.group},
          subject_{condition.logs},
          of_{of} {}

    void add(const History::Op& op, const TimeWindow& window) override {
        if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const reports::SendMop& sent : history_.sends(op)) {
                if (sent.offset != reports::absent && follows(sent.key)) {
                    Position& log = log_at(sent.key, sent.offset);
                    log.end = std::max(log.end, sent.offset + 1);
                    if (measure_ == Measure::lag_time) {
                        log.acked_ns.emplace(sent.offset, op.time);
                    }
                }
            }
        } else if (op.kind == OpKind::poll && group_.empty()) {
            add_records(op, window.has(Time{op.time}));
        } else if (reports::is_group_kind(op.kind) && filter_.is_of(group_, op, history_)) {
            add_group_op(op, window.has(Time{op.time}));
        }
    }

    std::optional<std::int64_t> read(Time now, const TimeWindow& /*window*/) override {
        if (measure_ == Measure::lag_time) {
            std::int64_t oldest = now.nanoseconds();
            for (const Position& log : logs_ | std::views::values) {
                auto const next = log.acked_ns.lower_bound(log.next);
                oldest = next == log.acked_ns.end() ? oldest : std::min(oldest, next->second);
            }
            return now.nanoseconds() - oldest;
        }
        if (measure_ == Measure::unowned) {
            return std::ranges::count_if(logs_ | std::views::values, [this](const Position& log) {
                return log.has_offsets && (!log.owner || !members_.contains(*log.owner));
            });
        }
        std::int64_t lag = 0;
        for (const Position& log : logs_ | std::views::values) {
            lag += std::max<std::int64_t>(
                log.end - (measure_ == Measure::lag ? log.next : log.committed), 0);
        }
        return measure_ == Measure::lag || measure_ == Measure::commit_lag ? lag
               : measure_ == Measure::members                              ? std::ssize(members_)
                                                                           : count_;
    }

private:
    struct Position {
        std::int64_t next = 0;       // after the record that was handled last
        std::int64_t furthest = 0;   // the highest `next` so far
        std::int64_t committed = 0;  // before the first commit: where the log began
        std::int64_t end = 0;
        bool has_offsets = false;  // whether the offsets above are known
        bool is_placed = false;    // whether the group has had a position
        std::optional<reports::ProcessId> owner = {};
        std::map<std::int64_t, std::int64_t> acked_ns = {};  // by offset
    };

    [[nodiscard]] bool follows(reports::KeyId key) const {
        return is_part_of(history_.names.key_text(key), subject_);
    }

    /// offset: where the log begins, if this is the first that is seen of it.
    Position& log_at(reports::KeyId key, std::int64_t offset) {
        Position& log = logs_[key];
        if (!std::exchange(log.has_offsets, true)) {
            log.next = log.furthest = log.committed = log.end = offset;
        }
        return log;
    }

    void count(Measure measure, std::int64_t times, bool is_in_window) {
        count_ += measure == measure_ && is_in_window ? times : 0;
    }

    /// The group goes on at `offset`, and has then handled `records` records.
    void move(Position& log, std::int64_t offset, std::int64_t records, bool is_in_window) {
        count(Measure::skipped, std::max<std::int64_t>(offset - log.furthest, 0), is_in_window);
        log.next = offset + records;
        log.furthest = std::max(log.furthest, log.next);
        log.is_placed = true;
    }

    void add_group_op(const History::Op& op, bool is_in_window) {
        History::Membership const stated = history_.membership_of(op);
        if (op.kind == OpKind::handle) {
            add_records(op, is_in_window);
        } else if (op.kind == OpKind::assign) {
            add_assignment(op, is_in_window && Time{op.time} < faults_.ended());
        } else if (op.kind == OpKind::reset ||
                   (op.kind == OpKind::commit && op.type == OpType::ok) ||
                   (op.kind == OpKind::committed && members_.contains(op.process))) {
            add_offsets(op, is_in_window);
        } else if (op.kind == OpKind::join && op.type == OpType::ok) {
            members_.insert(op.process);
            bool const is_new = seen_.emplace(-1 - stated.generation).second;
            count(Measure::rebalances, is_new, is_in_window);
        } else if (op.kind == OpKind::leave &&
                   (op.type == OpType::ok || Time{op.time} < faults_.ended())) {
            members_.erase(op.process);  // but not when the run itself stops its members
        }
    }

    void add_assignment(const History::Op& op, bool is_in_window) {
        for (auto& [key, log] : logs_) {
            if (log.owner == op.process && !std::ranges::contains(history_.listed(op), key)) {
                log.owner.reset();
                count(Measure::revoked, 1, is_in_window);
            }
        }
        for (reports::KeyId const key : history_.listed(op)) {
            if (follows(key)) {
                logs_[key].owner = op.process;
            }
        }
    }

    void add_offsets(const History::Op& op, bool is_in_window) {
        for (const auto& [key, offset] : history_.key_offsets(op)) {
            if (offset < 0 || !follows(key)) {
                continue;
            }
            Position& log = log_at(key, offset);
            if (op.kind == OpKind::commit) {
                count(Measure::commit_rewinds, offset < log.committed, is_in_window);
                log.committed = offset;
            } else {
                count(Measure::resets, op.kind == OpKind::reset && log.is_placed, is_in_window);
                move(log, offset, 0, is_in_window);
            }
        }
    }

    void add_records(const History::Op& op, bool is_in_window) {
        for (const History::StoredPart& part : history_.parts(op)) {
            if (part.key == reports::no_key || !follows(part.key)) {
                continue;
            }
            for (const reports::Record& record : history_.records(part.records)) {
                move(log_at(part.key, record.offset), record.offset, 1, is_in_window);
                if ((measure_ == Measure::received || measure_ == Measure::redelivered) &&
                    source_of(record.value, of_) != nullptr) {
                    bool const is_new = seen_.emplace(record.value).second;
                    count(is_new ? Measure::received : Measure::redelivered, 1, is_in_window);
                }
            }
        }
    }

    Measure measure_;
    std::string group_;
    std::string subject_;  // a topic or a partition
    MeteredRun of_;
    const FaultEngine& faults_ = of_.run.faults;
    const History& history_ = of_.history;
    std::map<reports::KeyId, Position> logs_;
    GroupFilter filter_;
    std::set<reports::ProcessId> members_;
    std::set<std::int64_t> seen_;  // the values that were handled, and below 0 the generations
    std::int64_t count_ = 0;
};

std::int64_t mask_of_hosts(const std::vector<std::uint32_t>& hosts) {
    std::int64_t mask = 0;
    for (std::uint32_t const host : hosts) {
        mask |= std::int64_t{1} << host;
    }
    return mask;
}

class ClusterMeter final : public Meter {
public:
    /// partitions: those that the scenario lists.
    ClusterMeter(Condition condition, std::uint32_t partitions, const RunContext& run)
        : condition_{std::move(condition)},
          partitions_{partitions},
          faults_{run.faults},
          log_ends_(run.config.brokers),
          work_(run.config.brokers) {}

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        if (condition_.row->measure == Measure::replica_lag) {
            for (std::uint32_t one = 0; one < log_ends_.size(); ++one) {
                log_ends_[one] = cluster_.log_end(one, subject_).value_or(log_ends_[one]);
            }
        }
        if (condition_.row->kind == MeasureRow::Kind::total) {
            return count_work(now, window);
        }
        if (!window.has(now)) {
            return std::nullopt;
        }
        if (condition_.broker) {
            return sum_over_hosts();
        }
        host = condition_.partition ? cluster_.leader_of(subject_).value_or(0) : 0;
        if (condition_.row->unit != MeasureUnit::brokers) {
            return number();
        }
        std::vector<std::uint32_t> const hosts = brokers();
        return condition_.brokers ? mask_of_hosts(hosts) : std::ssize(hosts);
    }

private:
    [[nodiscard]] std::vector<std::uint32_t> brokers() const {
        Measure const what = condition_.row->measure;
        if (what == Measure::leader) {
            return cluster_.leader_of(subject_) ? std::vector{host} : std::vector<std::uint32_t>{};
        }
        if (what == Measure::up) {
            return {std::from_range,
                    std::views::iota(0U, cluster_.brokers()) |
                        std::views::filter([this](auto one) { return cluster_.is_serving(one); })};
        }
        TargetKind const role =
            what == Measure::learners ? TargetKind::learner : TargetKind::leader;
        return what == Measure::voters    ? cluster_.voters_of(subject_)
               : what == Measure::in_sync ? cluster_.in_sync_of(subject_)
                                          : cluster_.hosts_in_role(role, subject_);
    }

    [[nodiscard]] std::vector<std::uint32_t> named_hosts() {
        return faults_.resolve(condition_.broker.value_or(Target{.kind = TargetKind::all}),
                               random_);
    }

    std::optional<std::int64_t> sum_over_hosts() {
        std::optional<std::int64_t> sum;
        for (std::uint32_t const one : named_hosts()) {
            host = one;
            if (std::optional<std::int64_t> const part = number()) {
                sum = sum.value_or(0) + *part;
            }
        }
        return sum;
    }

    /// The bytes that the host has moved so far; for disk_busy, 1 while its disk works.
    [[nodiscard]] std::uint64_t work_of(std::uint32_t one) const {
        using enum Measure;
        Measure const what = condition_.row->measure;
        const Activity& activity = cluster_.activity(one);
        return what == bytes_from_clients ? activity.bytes_from_clients
               : what == bytes_to_clients ? activity.bytes_to_clients
               : what == bytes_from_peers ? activity.bytes_from_peers
               : what == bytes_to_peers   ? activity.bytes_to_peers
               : what == disk_written
                   ? reach_.disks.disk(one).files().contents().written_bytes()
                   : std::uint64_t{!reach_.disks.disk(one).operations().none_in_flight()};
    }

    std::int64_t count_work(Time now, const TimeWindow& window) {
        std::vector<std::uint32_t> const named = named_hosts();
        Time const since = std::max(std::exchange(read_at_, now), window.from);
        Time const until = std::min(now, window.until);
        for (std::uint32_t one = 0; one < work_.size(); ++one) {
            std::uint64_t const last = std::exchange(work_[one], work_of(one));
            if (!std::ranges::contains(named, one)) {
                continue;
            }
            if (condition_.row->measure == Measure::disk_busy) {
                count_ += last != 0 && since < until ? (until - since).nanoseconds() : 0;
            } else if (window.has(now) && work_[one] > last) {
                count_ += static_cast<std::int64_t>(work_[one] - last);
            }
        }
        return count_;
    }

    std::optional<std::int64_t> number() {
        Measure const what = condition_.row->measure;
        if (what == Measure::leaderships || what == Measure::under_replicated) {
            return std::ranges::count_if(std::views::iota(0U, partitions_), [&](std::uint32_t one) {
                return what == Measure::leaderships
                           ? cluster_.leader_of(one) == host
                           : cluster_.in_sync_of(one).size() < cluster_.voters_of(one).size();
            });
        }
        if (what == Measure::disk_use) {
            return reach_.disks.disk(host).files().contents().allocated_bytes();
        }
        return what == Measure::replica_lag
                   ? replica_lag()
                   : cluster_.shown_by(host, condition_.name.substr(condition_.name.find('.') + 1));
    }

    std::optional<std::int64_t> replica_lag() {
        std::optional<std::uint32_t> const leader = cluster_.leader_of(subject_);
        if (!leader) {
            return std::nullopt;
        }
        for (std::uint32_t const voter : cluster_.voters_of(subject_)) {
            host = !condition_.broker && log_ends_[voter] < log_ends_[host] ? voter : host;
        }
        return log_ends_[*leader] - std::min(log_ends_[*leader], log_ends_[host]);
    }

    Condition condition_;
    std::uint32_t subject_ = condition_.partition.value_or(0);
    std::uint32_t partitions_;
    FaultEngine& faults_;
    broker::Random random_{0, "meter"};  // the targets are definite
    const FaultReach& reach_ = faults_.reach();
    const ClusterView& cluster_ = reach_.cluster;
    std::vector<std::uint64_t> log_ends_;  // by host: when it last ran
    std::vector<std::uint64_t> work_;      // by host, at the last read
    Time read_at_;
    std::int64_t count_ = 0;
};

/// Counts the replicas that leaders drop from their in-sync replicas.
class ShrinkMeter final : public Meter {
public:
    ShrinkMeter(const std::vector<std::uint32_t>& partitions, const RunContext& run)
        : cluster_{run.faults.reach().cluster} {
        for (std::uint32_t const partition : partitions) {
            views_.push_back({partition});
        }
    }

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        for (View& last : views_) {
            View const view{last.partition, cluster_.leader_of(last.partition),
                            mask_of_hosts(cluster_.in_sync_of(last.partition))};
            if (view.leader == last.leader && window.has(now)) {
                count_ += std::popcount(static_cast<std::uint64_t>(last.in_sync & ~view.in_sync));
            }
            last = view;
        }
        return count_;
    }

private:
    struct View {
        std::uint32_t partition = 0;
        std::optional<std::uint32_t> leader = {};
        std::int64_t in_sync = 0;
    };

    const ClusterView& cluster_;
    std::vector<View> views_;
    std::int64_t count_ = 0;
};

/// Counts elections, or what triggers can wait for.
class EventMeter final : public Meter {
public:
    /// partitions: those whose elections count; empty: all.
    EventMeter(const Condition& condition, std::vector<std::uint32_t> partitions,
               const RunContext& run)
        : faults_{run.faults}, trigger_{counter_of(condition)}, partitions_{std::move(partitions)} {
        if (condition.row->measure == Measure::event) {
            listener_ = faults_.listen(trigger_, random_, {WorkKind::phase, 0, 0, 0});
        }
    }

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        std::uint64_t seen = listener_             ? faults_.heard_by(*listener_)
                             : partitions_.empty() ? faults_.elections(std::nullopt)
                                                   : 0;
        for (std::uint32_t const partition : partitions_) {
            seen += faults_.elections(partition);
        }
        // A window may open later in this instant, as when a broker wakes and its pause then ends.
        uncounted_ = (std::exchange(instant_, now) == now ? uncounted_ : 0) + seen - seen_;
        count_ += window.has(now) ? std::exchange(uncounted_, 0) : 0;
        seen_ = seen;
        return count_;
    }

private:
    FaultEngine& faults_;
    Trigger trigger_;
    std::vector<std::uint32_t> partitions_;
    broker::Random random_{0, "meter"};
    std::optional<std::size_t> listener_;
    Time instant_;
    std::uint64_t uncounted_ = 0;  // in that instant
    std::uint64_t seen_ = 0;
    std::uint64_t count_ = 0;
};

/// The number of the partitions that the scenario lists. They have the first ids.
std::uint32_t listed_partitions(const RunConfig& config) {
    std::uint32_t count = 0;
    for (const broker::TopicConfig& topic : config.topics) {
        count += topic.created_later ? 0 : topic.partitions;
    }
    return config.offsets_partition.value_or(count);
}

/// The partitions that a condition is about; without a subject, those that the scenario lists.
std::vector<std::uint32_t> partitions_of(const Condition& condition, const RunConfig& config) {
    std::vector<std::uint32_t> ids = logs_of(condition.logs, config);
    ids.resize(condition.logs.empty() ? listed_partitions(config) : ids.size());
    return ids;
}

/// Replaces a condition by one for each group, partition or broker for which it must hold.
std::vector<Condition> split(const Condition& condition, const RunConfig& config) {
    using enum MeasureRow::Of;
    MeasureRow::Of const of = condition.row->of;
    bool const is_state = condition.row->kind == MeasureRow::Kind::level;
    std::vector all{condition};
    auto const by = [&](const auto& values, auto narrow) {
        for (const Condition& wide : std::exchange(all, {})) {
            for (const auto& value : values) {
                narrow(all.emplace_back(wide), value);
            }
        }
    };
    if (of == group && condition.group.empty() && !config.groups.empty()) {
        by(config.groups, [](Condition& one, const auto& value) { one.group = value.name; });
    }
    if (of == broker || of == any) {
        if (!condition.broker && (condition.is_each || is_state)) {
            by(std::views::iota(1U, config.brokers + 1), [](Condition& one, std::uint32_t number) {
                one.broker = {
                    .kind = TargetKind::node, .number = number, .text = fmt::format("n{}", number)};
            });
        }
    } else if (condition.is_each || (is_state && of == partition)) {
        std::vector<std::string> const labels = log_labels(config);
        by(partitions_of(condition, config), [&](Condition& one, std::uint32_t id) {
            one.partition = id;
            one.logs = labels[id];
        });
    }
    return all;
}

std::unique_ptr<Meter> meter_for(const Condition& condition, const MeteredRun& of) {
    const RunConfig& config = of.run.config;
    Measure const what = condition.row->measure;
    if (condition.row->of == MeasureRow::Of::messages) {
        return std::make_unique<MessageMeter>(condition, of);
    }
    if (condition.row->of == MeasureRow::Of::group) {
        return std::make_unique<ConsumerMeter>(condition, of);
    }
    if (what == Measure::in_sync_shrinks) {
        return std::make_unique<ShrinkMeter>(partitions_of(condition, config), of.run);
    }
    if (what == Measure::event || what == Measure::elections) {
        bool const is_of_all = what == Measure::event || condition.logs.empty();
        return std::make_unique<EventMeter>(
            condition, is_of_all ? std::vector<std::uint32_t>{} : logs_of(condition.logs, config),
            of.run);
    }
    return std::make_unique<ClusterMeter>(condition, listed_partitions(config), of.run);
}

}  // namespace

std::vector<Metered> meters_for(const Condition& condition, const MeteredRun& of) {
    Condition named = condition;
    if (condition.partition) {
        // A real cluster may have fewer partitions, and another name for their topic.
        std::vector<std::string> const labels = log_labels(of.run.config);
        if (*condition.partition >= labels.size()) {
            return {};
        }
        named.logs = labels[*condition.partition];
    }
    std::vector<Metered> meters;
    for (const Condition& one : split(named, of.run.config)) {
        meters.emplace_back(one.full_name(), meter_for(one, of));
    }
    return meters;
}

Condition condition_of(const Trigger& trigger, const RunConfig& config) {
    std::vector<TopicSpec> topics;
    for (const broker::TopicConfig& topic : config.topics) {
        topics.push_back({.name = topic.name, .partitions = Distribution::fixed(topic.partitions)});
    }
    std::expected<Condition, ValueError> condition = parse_condition(trigger.event, topics);
    CHECK(condition.has_value());
    return std::move(*condition);
}

Trigger counter_of(const Condition& condition) {
    return {.kind = Trigger::Kind::when,
            .event = condition.name,
            .target = condition.broker,
            .of = condition.error_code,
            .partition = condition.partition,
            .nth = UINT64_MAX};
}

}  // namespace brokersim
