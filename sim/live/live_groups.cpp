// Sends the requests about groups, each in a version that every broker since Kafka 2.0 serves.
#include "sim/live/live_groups.h"

#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_offsets.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using protocol::KafkaError;
using reports::OpType;

AdminOutcome outcome_of(KafkaError error) {
    bool const has_members =
        error == KafkaError::non_empty_group || error == KafkaError::unknown_member_id ||
        error == KafkaError::illegal_generation || error == KafkaError::rebalance_in_progress;
    return error == KafkaError::none                 ? AdminOutcome::done
           : error == KafkaError::group_id_not_found ? AdminOutcome::absent
           : has_members                             ? AdminOutcome::refused
                                                     : AdminOutcome::unknown;
}

/// For DescribeGroups and DeleteGroups.
template <class Request, class Response>
AdminOutcome ask_about(const BrokerAddress& coordinator, const std::string& group) {
    Request request;
    request.groups.push_back(group);
    BrokerSocket socket{coordinator};
    auto const answer = socket.ask<Response>(request, 1);
    return answer && answer->groups.size() == 1 ? outcome_of(answer->groups[0].error)
                                                : AdminOutcome::unanswered;
}
constexpr auto delete_group =
    ask_about<protocol::DeleteGroupsRequest, protocol::DeleteGroupsResponse>;

/// The committed offsets by partition id; -1: none. Returns nullopt unless the coordinator tells.
std::optional<std::vector<std::int64_t>> fetch_offsets(const BrokerAddress& coordinator,
                                                       const std::string& group,
                                                       const broker::Topics& topics) {
    protocol::OffsetFetchRequest request{.group = group};
    request.topics.emplace();
    for (const broker::TopicConfig& config : topics.topics()) {
        protocol::PartitionsOfTopic& topic = request.topics->add();
        topic.name = config.name;
        for (std::uint32_t i = 0; i < config.partitions; ++i) {
            topic.partitions.push_back(static_cast<std::int32_t>(i));
        }
    }
    BrokerSocket socket{coordinator};
    auto const answer = socket.ask<protocol::OffsetFetchResponse>(request, 3);
    if (!answer || answer->error != KafkaError::none) {
        return std::nullopt;
    }
    std::vector<std::int64_t> offsets(topics.partitions().size(), -1);
    for (const protocol::FetchedOffsetsOfTopic& topic : answer->topics) {
        for (const protocol::FetchedOffset& partition : topic.partitions) {
            auto const id = topics.find(topic.name, partition.index);
            if (!id || (partition.error != KafkaError::none &&
                        partition.error != KafkaError::unknown_topic_or_partition)) {
                return std::nullopt;
            }
            offsets[id->value()] = std::max<std::int64_t>(partition.offset.value(), -1);
        }
    }
    return offsets;
}

/// Commits as a client outside the group.
AdminOutcome set_offsets(const BrokerAddress& coordinator, const std::string& group,
                         const broker::Topics& topics, const std::vector<std::int64_t>& offsets) {
    protocol::OffsetCommitRequest request{.group = group};
    for (const broker::TopicConfig& config : topics.topics()) {
        protocol::CommittedTopic& topic = request.topics.add();
        topic.name = config.name;
        for (std::uint32_t i = 0; i < config.partitions; ++i) {
            topic.partitions.push_back(
                {.index = static_cast<std::int32_t>(i),
                 .offset = broker::Offset{offsets[topics.first_of(config).value() + i]}});
        }
    }
    BrokerSocket socket{coordinator};
    auto const answer = socket.ask<protocol::OffsetCommitResponse>(request, 3);
    if (!answer) {
        return AdminOutcome::unanswered;
    }
    std::vector<AdminOutcome> outcomes;
    for (const protocol::CommittedTopicResult& topic : answer->topics) {
        for (const protocol::CommittedPartitionResult& partition : topic.partitions) {
            outcomes.push_back(outcome_of(partition.error));
        }
    }
    bool const is_uniform =
        !outcomes.empty() && std::ranges::count(outcomes, outcomes.front()) == std::ssize(offsets);
    return is_uniform ? outcomes.front() : AdminOutcome::unknown;
}

}  // namespace

LiveGroups::LiveGroups(const Setting& setting, const LiveStage& stage, Observations& observations)
    : setting_{setting},
      brokers_{stage.direct},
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

void LiveGroups::watch_coordinators() {
    // Stays with a broker as long as it names every coordinator. One that is cut off soon names
    // none.
    auto poll = [this, socket = std::unique_ptr<BrokerSocket>{}, next = std::size_t{0}](
                    std::vector<Coordinator>& found, const std::stop_token&) mutable {
        if (socket == nullptr) {
            socket = std::make_unique<BrokerSocket>(brokers_[next++ % brokers_.size()]);
        }
        for (std::size_t group = 0; group < names_.size() && socket != nullptr; ++group) {
            auto const answer = socket->ask<protocol::FindCoordinatorResponse>(
                protocol::FindCoordinatorRequest{.key = names_[group]}, 1);
            if (answer && answer->error == KafkaError::none) {
                found[group] = {answer->node_id, ""};
                continue;
            }
            if (answer) {
                bool const is_retriable =
                    answer->error == KafkaError::coordinator_not_available ||
                    answer->error == KafkaError::coordinator_load_in_progress ||
                    answer->error == KafkaError::not_coordinator;
                found[group] = {-1, is_retriable
                                        ? ""
                                        : fmt::format("{} (error {})",
                                                      answer->error_message.value_or("no reason"),
                                                      static_cast<int>(answer->error))};
            }
            socket.reset();
        }
    };
    if (!names_.empty()) {
        watch_.emplace(std::vector<Coordinator>(names_.size()), std::chrono::milliseconds{40},
                       std::move(poll));
    }
}

void LiveGroups::look() {
    std::vector<Coordinator> const found = watch_ ? watch_->latest() : std::vector<Coordinator>{};
    for (std::uint32_t group = 0; group < found.size(); ++group) {
        if (!found[group].refusal.empty() && !coordinators_[group]) {
            fail_with(ExitCode::environment, "the cluster refuses the group {}: {}", names_[group],
                      found[group].refusal);
        }
        std::optional<std::uint32_t> const host = host_of(brokers_, found[group].id);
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
    call.outcome = std::async(std::launch::async, [this, &call, to = address_of(group)] {
        const std::string& name = names_[call.group];
        if (call.action == GroupAction::set_offsets) {
            return set_offsets(to, name, setting_.topics, call.offsets);
        }
        if (call.action == GroupAction::delete_group) {
            return delete_group(to, name);
        }
        if (call.action == GroupAction::describe) {
            return ask_about<protocol::DescribeGroupsRequest, protocol::DescribeGroupsResponse>(
                to, name);
        }
        BrokerSocket socket{to};
        auto const list =
            socket.ask<protocol::ListGroupsResponse>(protocol::ListGroupsRequest{}, 1);
        return list ? outcome_of(list->error) : AdminOutcome::unanswered;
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
            fetching_ = std::async(std::launch::async, fetch_offsets, address_of(groups_read_),
                                   names_[groups_read_], std::cref(setting_.topics));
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
        if (delete_group(address_of(group), names_[group]) < AdminOutcome::absent) {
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
    observations_.of_group(setting_.now_ns(), names.process(process), op);
}

}  // namespace brokersim
