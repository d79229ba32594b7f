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
#include <deque>
#include <map>
#include <ranges>
#include <set>

namespace brokersim {
namespace {

using reports::History;
using reports::OpKind;
using reports::OpType;

/// subject: a partition, a topic, or empty for all.
bool is_part_of(std::string_view partition, std::string_view subject) {
    return subject.empty() || partition == subject ||
           partition.substr(0, partition.rfind('/')) == subject;
}

/// Follows the messages that were sent in the window, however late they are answered or read.
class MessageMeter final : public Meter {
public:
    /// partition: a subject for is_part_of().
    MessageMeter(const MeasureRow& row, std::string partition, const RunContext& run,
                 const History& history)
        : row_{row}, partition_{std::move(partition)}, faults_{run.faults}, history_{history} {}

    void add(const History::Op& op, const TimeWindow& window) override {
        if (op.kind == OpKind::send) {
            for (const reports::SendMop& sent : history_.sends(op)) {
                if (is_part_of(history_.names.key_text(sent.key), partition_)) {
                    add_send(op, sent, window.has(Time{op.time}));
                }
            }
        } else if (op.kind == OpKind::poll && row_.measure == Measure::delivery_time) {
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

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        constexpr std::int64_t second = 1'000'000'000;
        using enum Measure;
        Measure const what = row_.measure;
        if (what == latency || what == delivery_time) {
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

    void add_send(const History::Op& op, const reports::SendMop& sent, bool is_in_window) {
        if (op.type == OpType::invoke) {
            bool const waits = reports::awaits_ack(history_, op);
            if (is_in_window &&
                messages_.emplace(sent.value, Message{op.time, sent.key, waits}).second && waits) {
                has_sends_ = true;
                gaps_.on_send(sent.key, op.time);
            }
            return;
        }
        bool const is_acked = op.type == OpType::ok && reports::awaits_ack(history_, op);
        acked_in_window_ += is_acked && is_in_window ? 1 : 0;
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

    const MeasureRow& row_;
    std::string partition_;
    const FaultEngine& faults_;
    const History& history_;
    std::map<reports::ValueId, Message> messages_;
    std::map<reports::KeyId, std::int64_t> starts_;  // of the final reads
    std::vector<std::int64_t> times_;
    std::optional<std::int64_t> longest_;
    std::deque<std::int64_t> recent_acks_;
    reports::GapFinder gaps_;
    bool has_sends_ = false;
    std::int64_t acked_ = 0;
    std::int64_t failed_ = 0;
    std::int64_t acked_in_window_ = 0;
};

class ConsumerMeter final : public Meter {
public:
    /// group: empty for all of them, or for the consumers of a run without groups.
    ConsumerMeter(Measure measure, std::string group, const RunContext& run, const History& history)
        : measure_{measure},
          group_{std::move(group)},
          has_groups_{!run.config.groups.empty()},
          faults_{run.faults},
          history_{history} {}

    void add(const History::Op& op, const TimeWindow& window) override {
        if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const reports::SendMop& sent : history_.sends(op)) {
                if (sent.offset != reports::absent) {
                    Position& log = logs_.try_emplace(sent.key, sent.offset).first->second;
                    log.end = std::max(log.end, sent.offset + 1);
                }
            }
        } else if (op.kind == OpKind::poll && !has_groups_) {
            add_records(op, 0, false);
        } else if (reports::is_group_kind(op.kind)) {
            add_group_op(op, window.has(Time{op.time}));
        }
    }

    std::optional<std::int64_t> read(Time /*now*/, const TimeWindow& /*window*/) override {
        if (measure_ == Measure::unowned) {
            return std::ranges::count_if(logs_ | std::views::values, [this](const Position& log) {
                return !log.owner || !members_.contains(*log.owner);
            });
        }
        std::int64_t lag = 0;
        for (const Position& log : logs_ | std::views::values) {
            lag += std::max<std::int64_t>(log.end - log.next, 0);
        }
        return measure_ == Measure::lag       ? lag
               : measure_ == Measure::members ? std::ssize(members_)
                                              : count_;
    }

private:
    struct Position {
        std::int64_t next = 0;
        std::int64_t end = 0;
        std::optional<reports::ProcessId> owner = {};
    };

    void add_group_op(const History::Op& op, bool is_in_window) {
        History::Membership const stated = history_.membership_of(op);
        if (stated.group != History::none) {
            groups_[op.process] = stated.group;
        }
        auto const group = groups_.find(op.process);
        if (group == groups_.end() ||
            (!group_.empty() && history_.names.free_text(group->second) != group_)) {
            return;
        }
        if (op.kind == OpKind::handle) {
            add_records(op, group->second, is_in_window);
        } else if (op.kind == OpKind::assign && measure_ == Measure::unowned) {
            for (Position& log : logs_ | std::views::values) {
                log.owner = log.owner == op.process ? std::nullopt : log.owner;
            }
            for (reports::KeyId const key : history_.listed(op)) {
                logs_[key].owner = op.process;
            }
        } else if (op.kind == OpKind::reset ||
                   (op.kind == OpKind::committed && members_.contains(op.process))) {
            for (const auto& [key, offset] : history_.key_offsets(op)) {
                if (offset >= 0) {
                    logs_[key].next = offset;
                }
            }
        } else if (op.kind == OpKind::join && op.type == OpType::ok) {
            members_.insert(op.process);
            bool const is_new = seen_.emplace(group->second, -1 - stated.generation).second;
            count_ += measure_ == Measure::rebalances && is_new && is_in_window ? 1 : 0;
        } else if (op.kind == OpKind::leave &&
                   (op.type == OpType::ok || Time{op.time} < faults_.ended())) {
            members_.erase(op.process);  // but not when the run itself stops its members
        }
    }

    void add_records(const History::Op& op, reports::TextId group, bool is_in_window) {
        for (const History::StoredPart& part : history_.parts(op)) {
            for (const reports::Record& record : history_.records(part.records)) {
                logs_[part.key].next = record.offset + 1;
                if (measure_ == Measure::redelivered) {
                    count_ += !seen_.emplace(group, record.value).second && is_in_window ? 1 : 0;
                }
            }
        }
    }

    Measure measure_;
    std::string group_;
    bool has_groups_;
    const FaultEngine& faults_;
    const History& history_;
    std::map<reports::KeyId, Position> logs_;
    std::map<reports::ProcessId, reports::TextId> groups_;
    std::set<reports::ProcessId> members_;
    /// By group: the values that it has handled, and below 0 its generations.
    std::set<std::pair<reports::TextId, std::int64_t>> seen_;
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
    /// subject: a partition or a host. partitions: those that the scenario lists.
    ClusterMeter(const Condition& condition, std::uint32_t subject, std::uint32_t partitions,
                 const RunContext& run)
        : condition_{condition},
          subject_{subject},
          partitions_{partitions},
          reach_{run.faults.reach()},
          log_ends_(run.config.brokers) {}

    std::optional<std::int64_t> read(Time now, const TimeWindow& window) override {
        if (condition_.row->measure == Measure::replica_lag) {
            for (std::uint32_t one = 0; one < log_ends_.size(); ++one) {
                log_ends_[one] = cluster_.log_end(one, subject_).value_or(log_ends_[one]);
            }
        }
        if (!window.has(now)) {
            return std::nullopt;
        }
        bool const is_of_partition = condition_.row->of == MeasureRow::Of::partition;
        host = is_of_partition ? cluster_.leader_of(subject_).value_or(0) : subject_;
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
        return what == Measure::voters    ? cluster_.voters_of(subject_)
               : what == Measure::in_sync ? cluster_.in_sync_of(subject_)
                                          : cluster_.hosts_in_role(TargetKind::learner, subject_);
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
            host = log_ends_[voter] < log_ends_[host] ? voter : host;
        }
        return log_ends_[*leader] - log_ends_[host];
    }

    const Condition& condition_;
    std::uint32_t subject_;
    std::uint32_t partitions_;
    const FaultReach& reach_;
    const ClusterView& cluster_ = reach_.cluster;
    std::vector<std::uint64_t> log_ends_;  // by host: when it last ran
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

}  // namespace

std::vector<Metered> meters_for(const Condition& condition, const RunContext& run,
                                const History& history) {
    const MeasureRow& row = *condition.row;
    std::vector<std::string> const labels = log_labels(run.config);
    std::vector<Metered> meters;
    auto const add = [&](std::string_view of, std::unique_ptr<Meter> meter) {
        meters.emplace_back(of.empty() ? condition.name : fmt::format("{}({})", condition.name, of),
                            std::move(meter));
    };
    std::uint32_t const partitions = listed_partitions(run.config);
    if (condition.partition >= labels.size()) {
        return meters;  // a real cluster may have fewer partitions
    }
    std::string const subject = condition.partition     ? labels[*condition.partition]
                                : condition.is_of_topic ? condition.subject
                                                        : "";
    std::vector<std::uint32_t> ids;
    for (std::uint32_t id = 0; id < (subject.empty() ? partitions : labels.size()); ++id) {
        if (is_part_of(labels[id], subject)) {
            ids.push_back(id);
        }
    }
    if (row.measure < Measure::lag) {
        add(condition.subject, std::make_unique<MessageMeter>(row, subject, run, history));
    } else if (row.of == MeasureRow::Of::group) {
        bool const is_each = row.kind == MeasureRow::Kind::level || !condition.subject.empty();
        for (std::uint32_t i = 0; is_each && i < run.config.groups.size(); ++i) {
            if (const std::string& name = run.config.groups[i].name;
                condition.subject.empty() || condition.subject == name) {
                add(name, std::make_unique<ConsumerMeter>(row.measure, name, run, history));
            }
        }
        if (meters.empty()) {
            add("", std::make_unique<ConsumerMeter>(row.measure, "", run, history));
        }
    } else if (row.kind == MeasureRow::Kind::total) {
        ids.resize(row.measure == Measure::event || subject.empty() ? 0 : ids.size());
        add(condition.subject, std::make_unique<EventMeter>(condition, ids, run));
    } else if (row.of == MeasureRow::Of::partition) {
        for (std::uint32_t const id : ids) {
            add(labels[id], std::make_unique<ClusterMeter>(condition, id, partitions, run));
        }
    } else if (row.of == MeasureRow::Of::broker) {
        for (std::uint32_t host = 0; host < run.config.brokers; ++host) {
            if (!condition.broker || condition.broker->number == host + 1) {
                add(fmt::format("n{}", host + 1),
                    std::make_unique<ClusterMeter>(condition, host, partitions, run));
            }
        }
    } else {
        add("", std::make_unique<ClusterMeter>(condition, 0, partitions, run));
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
            .partition = condition.partition,
            .nth = UINT64_MAX};
}

}  // namespace brokersim
