// Asks about groups through librdkafka, and records what the answers prove.
#include "sim/live/live_groups.h"

#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <atomic>

namespace brokersim {
namespace {

using reports::OpType;

constexpr int admin_timeout_ms = 5'000;

KafkaClient connect_to_group(const KafkaAccess& access, const std::string& group,
                             KafkaSettings settings, KafkaReports& reports) {
    settings.insert(settings.end(), {{"group.id", group},
                                     {"enable.auto.commit", "false"},
                                     {"socket.timeout.ms", "2000"},
                                     {"api.version.request.timeout.ms", "2000"}});
    return connect_kafka(RD_KAFKA_CONSUMER, access, "brokersim-admin", settings, &reports);
}

/// A client outside the group, for one call. All calls block.
class GroupClient final : public KafkaReports {
public:
    GroupClient(const KafkaAccess& access, const std::string& group)
        : group_{group.c_str()},
          client_{connect_to_group(access, group, {}, *this)},
          queue_{rd_kafka_queue_new(client_.get())} {}

    /// The committed offsets by partition id; -1: none. Returns nullopt unless the coordinator
    /// tells.
    std::optional<std::vector<std::int64_t>> fetch_offsets(const broker::Topics& topics) {
        std::vector<std::int64_t> offsets(topics.partitions().size(), -1);
        KafkaList const list = list_of(topics, offsets);
        if (rd_kafka_committed(client_.get(), list.get(), admin_timeout_ms) !=
            RD_KAFKA_RESP_ERR_NO_ERROR) {
            return std::nullopt;
        }
        for (const rd_kafka_topic_partition_t& one : listed(list->elems, list->cnt)) {
            if (one.err != RD_KAFKA_RESP_ERR_NO_ERROR &&
                one.err != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) {
                return std::nullopt;
            }
            offsets[topics.find(one.topic, one.partition)->value()] =
                std::max<std::int64_t>(one.offset, -1);
        }
        return offsets;
    }

    AdminOutcome set_offsets(const broker::Topics& topics,
                             const std::vector<std::int64_t>& offsets) {
        rd_kafka_commit_queue(client_.get(), list_of(topics, offsets).get(), queue_.get(), nullptr,
                              nullptr);
        return outcome([](rd_kafka_event_t* answer) {
            const auto* const list = rd_kafka_event_topic_partition_list(answer);
            rd_kafka_resp_err_t const error = rd_kafka_event_error(answer);
            auto const differs = [error](const auto& one) { return one.err != error; };
            return error >= RD_KAFKA_RESP_ERR_UNKNOWN && list != nullptr &&
                           std::ranges::any_of(listed(list->elems, list->cnt), differs)
                       ? RD_KAFKA_RESP_ERR_UNKNOWN
                       : error;
        });
    }

    AdminOutcome delete_group(std::int32_t coordinator) {
        rd_kafka_DeleteGroup_t* group = rd_kafka_DeleteGroup_new(group_);
        rd_kafka_DeleteGroups(client_.get(), &group, 1, aimed_at(coordinator).get(), queue_.get());
        rd_kafka_DeleteGroup_destroy(group);
        return outcome([](rd_kafka_event_t* answer) {
            std::size_t count = 0;
            const auto* const* const groups = rd_kafka_DeleteGroups_result_groups(answer, &count);
            return count == 1 ? rd_kafka_error_code(rd_kafka_group_result_error(*groups))
                              : rd_kafka_event_error(answer);
        });
    }

    AdminOutcome describe(std::int32_t coordinator) {
        rd_kafka_DescribeConsumerGroups(client_.get(), &group_, 1, aimed_at(coordinator).get(),
                                        queue_.get());
        return outcome([](rd_kafka_event_t* answer) {
            std::size_t count = 0;
            const auto* const* const groups =
                rd_kafka_DescribeConsumerGroups_result_groups(answer, &count);
            return count == 1
                       ? rd_kafka_error_code(rd_kafka_ConsumerGroupDescription_error(*groups))
                       : rd_kafka_event_error(answer);
        });
    }

    AdminOutcome list() {
        rd_kafka_ListConsumerGroups(client_.get(), nullptr, queue_.get());
        return outcome(rd_kafka_event_error);
    }

    void requested(KafkaApi api, int /*socket*/) override {
        writes_ += api == KafkaApi::offset_commit || api == KafkaApi::delete_groups ? 1 : 0;
    }

private:
    using Options =
        std::unique_ptr<rd_kafka_AdminOptions_t, decltype(&rd_kafka_AdminOptions_destroy)>;

    /// If librdkafka 2.0 looks for the coordinator itself, it aborts the process when it then
    /// cannot send the request, such as to a broker without that API.
    [[nodiscard]] Options aimed_at(std::int32_t broker) const {
        Options options{rd_kafka_AdminOptions_new(client_.get(), RD_KAFKA_ADMIN_OP_ANY),
                        rd_kafka_AdminOptions_destroy};
        std::array<char, 128> why{};
        rd_kafka_AdminOptions_set_broker(options.get(), broker, why.data(), why.size());
        return options;
    }

    static KafkaList list_of(const broker::Topics& topics,
                             const std::vector<std::int64_t>& offsets) {
        KafkaList list{rd_kafka_topic_partition_list_new(0)};
        for (const broker::PartitionInfo& info : topics.partitions()) {
            rd_kafka_topic_partition_list_add(list.get(), topics.topics()[info.topic].name.c_str(),
                                              info.index)
                ->offset = offsets[info.id.value()];
        }
        return list;
    }

    AdminOutcome outcome(rd_kafka_resp_err_t (*error_in)(rd_kafka_event_t*)) {
        KafkaEvent const answer{rd_kafka_queue_poll(queue_.get(), admin_timeout_ms)};
        rd_kafka_resp_err_t const error =
            answer == nullptr ? RD_KAFKA_RESP_ERR__TIMED_OUT : error_in(answer.get());
        bool const has_members = error == RD_KAFKA_RESP_ERR_NON_EMPTY_GROUP ||
                                 error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID ||
                                 error == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION ||
                                 error == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS;
        // The errors of librdkafka itself are lower. An earlier attempt may still take effect.
        return error < RD_KAFKA_RESP_ERR_UNKNOWN               ? AdminOutcome::unanswered
               : writes_ > 1                                   ? AdminOutcome::unknown
               : error == RD_KAFKA_RESP_ERR_NO_ERROR           ? AdminOutcome::done
               : error == RD_KAFKA_RESP_ERR_GROUP_ID_NOT_FOUND ? AdminOutcome::absent
               : has_members                                   ? AdminOutcome::refused
                                                               : AdminOutcome::unknown;
    }

    const char* group_;
    std::atomic<int> writes_ = 0;  // the requests that may have changed offsets
    KafkaClient client_;
    KafkaQueue queue_;
};

}  // namespace

LiveGroups::LiveGroups(const Setting& setting, const LiveStage& stage, Observations& observations)
    : setting_{setting},
      stage_{stage},
      observations_{observations},
      coordinators_(setting.config.groups.size()) {
    for (const GroupConfig& group : setting.config.groups) {
        names_.push_back(stage.is_own() ? group.name
                                        : fmt::format("brokersim-{:016x}-{}", setting.config.run_id,
                                                      group.name));
    }
}

std::string LiveGroups::uncoordinated() const {
    auto const found = std::ranges::find(coordinators_, std::optional<std::uint32_t>{});
    return found == coordinators_.end() ? "" : names_.begin()[found - coordinators_.begin()];
}

std::int32_t LiveGroups::coordinator_id(std::uint32_t group) const {
    return stage_.direct[coordinators_[group].value_or(0)].id;
}

void LiveGroups::watch_coordinators() {
    for (const std::string& name : names_) {
        Watch& watch = watches_.emplace_back();
        watch.client = connect_to_group(
            stage_.watch, name,
            {{"coordinator.query.interval.ms", "100"}, {"statistics.interval.ms", "40"}}, watch);
        rd_kafka_poll_set_consumer(watch.client.get());
    }
}

void LiveGroups::look() {
    for (std::uint32_t group = 0; group < watches_.size(); ++group) {
        Watch& watch = watches_[group];
        KafkaMessage const refusal{rd_kafka_consumer_poll(watch.client.get(), 0)};
        if (refusal != nullptr && !coordinators_[group] && refusal->err > 0 &&
            refusal->err != RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS &&
            refusal->err != RD_KAFKA_RESP_ERR_NOT_COORDINATOR) {
            fail_with(ExitCode::environment, "the cluster refuses the group {}: {} (error {})",
                      names_[group], rd_kafka_message_errstr(refusal.get()),
                      static_cast<int>(refusal->err));
        }
        auto const named = std::ranges::find(stage_.advertised, watch.address, [](const auto& one) {
            return fmt::format("{}:{}", one.host, one.port);
        });
        std::optional<std::uint32_t> const host =
            named == stage_.advertised.end() ? std::nullopt : host_of(stage_.direct, named->id);
        if (host && std::exchange(coordinators_[group], host) != host) {
            setting_.trace.line([&] {
                return fmt::format("n{} coordinates {}", *host + 1,
                                   setting_.config.groups[group].name);
            });
        }
    }
    calls_.remove_if([this](Call& call) { return look_at(call); });
}

void LiveGroups::administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                            std::vector<std::int64_t> offsets) {
    Call& call = calls_.emplace_back(Call{element, group, action, std::move(offsets)});
    record(call, OpType::invoke);
    call.outcome = std::async(std::launch::async, [this, &call, id = coordinator_id(group)] {
        GroupClient admin{stage_.watch, names_[call.group]};
        return call.action == GroupAction::set_offsets
                   ? admin.set_offsets(setting_.topics, call.offsets)
               : call.action == GroupAction::delete_group ? admin.delete_group(id)
               : call.action == GroupAction::describe     ? admin.describe(id)
                                                          : admin.list();
    });
}

bool LiveGroups::look_at(Call& call) {
    if (!is_ready(call.outcome)) {
        return false;
    }
    AdminOutcome const outcome = call.outcome.get();
    record(call, outcome == AdminOutcome::done      ? OpType::ok
                 : outcome <= AdminOutcome::unknown ? OpType::info
                                                    : OpType::fail);
    if (outcome != AdminOutcome::unanswered) {
        setting_.faults.mark_effective(call.element);
    }
    setting_.trace.line([&] {
        constexpr std::array texts = {"gets no answer", "gets an error", "is refused",
                                      "finds no group", "succeeds"};
        return fmt::format("the request of fault {} {}",
                           setting_.faults.elements()[call.element].element.id,
                           texts[static_cast<std::size_t>(outcome)]);
    });
    return true;
}

bool LiveGroups::read_final_offsets() {
    for (; groups_read_ < names_.size(); ++groups_read_) {
        if (!fetching_.valid()) {
            fetching_ = std::async(std::launch::async, [this, &name = names_[groups_read_]] {
                return GroupClient{stage_.watch, name}.fetch_offsets(setting_.topics);
            });
        }
        auto const fetched = is_ready(fetching_) ? fetching_.get() : std::nullopt;
        if (!fetched) {
            return false;
        }
        // Nothing else is recorded meanwhile, so the op needs no invocation.
        record("admin.end", groups_read_, {reports::OpKind::committed}, *fetched);
    }
    return true;
}

std::vector<std::string> LiveGroups::delete_all() const {
    std::vector<std::string> staying;
    for (std::uint32_t group = 0; group < names_.size(); ++group) {
        if (GroupClient{stage_.watch, names_[group]}.delete_group(coordinator_id(group)) <
            AdminOutcome::absent) {
            staying.push_back(names_[group]);
        }
    }
    return staying;
}

void LiveGroups::record(const Call& call, OpType type) {
    std::string const process = fmt::format("admin.{}", call.element);
    if (call.action == GroupAction::set_offsets) {
        record(process, call.group, {reports::OpKind::commit, type}, call.offsets);
    } else if (call.action == GroupAction::delete_group) {
        record(process, call.group, {reports::OpKind::delete_group, type}, {});
    }
}

void LiveGroups::record(const std::string& process, std::uint32_t group, reports::GroupOp op,
                        const std::vector<std::int64_t>& offsets) {
    std::vector<reports::KeyOffset> by_key;
    for (std::uint32_t partition = 0; partition < offsets.size(); ++partition) {
        by_key.push_back({setting_.recorder.key(partition), offsets[partition]});
    }
    auto& names = setting_.recorder.history().names;
    op.group = names.text(setting_.config.groups[group].name);
    op.offsets = by_key;
    observations_.catch_up();
    observations_.of_group(setting_.now_ns(), names.process(process), op);
}

}  // namespace brokersim
