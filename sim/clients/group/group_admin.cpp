// The requests of each job, in any version that the broker offers.
#include "sim/clients/group/group_admin.h"

#include "broker_core/protocol/group_admin.h"
#include "sim/clients/group/assignors.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;
using reports::OpType;

namespace {

constexpr Duration poll_every{150'000'000};
constexpr std::string_view missing_group = "missing";

constexpr auto own_error = [](const auto& response) { return response.error; };
constexpr auto first_group_error = [](const auto& response) {
    return response.groups.empty() ? KafkaError::none : response.groups[0].error;
};

bool one_in(std::uint64_t count, broker::Random& random) {
    return random.below(count) == 0;
}

}  // namespace

GroupAdmin::GroupAdmin(const ClientConfig& config, const RunConfig& run,
                       const broker::Topics& topics, ClientPort& port, Recorder& recorder)
    : config_{config},
      run_{run},
      topics_{topics},
      port_{port},
      recorder_{recorder},
      partitions_{partitions_of(subscribed_topics(topics), topics)},
      link_{config, topics, port, "admin", run.groups.front().name},
      lister_{config, topics, port, "admin", {}},
      random_{config.seed, "group.admin"} {}

void GroupAdmin::on_connected(std::uint32_t connection) {
    link_.on_connected(connection);
    lister_.on_connected(connection);
    pump();
}

void GroupAdmin::on_closed(std::uint32_t connection) {
    link_.on_closed(connection);
    lister_.on_closed(connection);
    pump();
}

void GroupAdmin::on_response(std::uint32_t connection, const FrameInFlight& frame) {
    link_.on_response(connection, frame);
    lister_.on_response(connection, frame);
    pump();
}

void GroupAdmin::on_timer() {
    link_.on_timer();
    lister_.on_timer();
    pump();
}

void GroupAdmin::add(Job job) {
    jobs_.emplace_back(port_.now() + config_.request_timeout, std::move(job));
    pump();
}

void GroupAdmin::stop() {
    is_stopped_ = true;
    link_.disconnect();
    lister_.disconnect();
}

void GroupAdmin::pump() {
    if (is_stopped_) {
        return;
    }
    Time const now = port_.now();
    while (!jobs_.empty() && (jobs_.front().first < now || link_.is_ready())) {
        auto const [until, job] = std::move(jobs_.front());
        jobs_.pop_front();
        if (until >= now) {
            send(job);
        }
    }
    if (now >= poll_at_ && !link_.has_requests() && link_.is_ready()) {
        poll_at_ = now + poll_every;
        port_.wake(config_.id, poll_at_);
        monitor();
    }
    if (now >= list_at_) {
        list_at_ = now + poll_every;
        port_.wake(config_.id, list_at_);
        list_at_next_broker();
    }
    link_.pump();
    lister_.pump();
}

void GroupAdmin::monitor() {
    Job const job{.group = static_cast<std::uint32_t>(polls_++ % run_.groups.size())};
    link_.draw_versions(random_.next());
    list(job);
    describe(job, random_);
}

void GroupAdmin::send(const Job& job) {
    broker::Random random{job.seed, "group.job"};
    link_.draw_versions(random.next());
    switch (job.action) {
        case GroupAction::list:
            list(job);
            break;
        case GroupAction::any:
        case GroupAction::describe:
            describe(job, random);
            break;
        case GroupAction::delete_group:
            delete_group(job, random);
            break;
        case GroupAction::set_offsets:
            set_offsets(job, random);
            break;
        case GroupAction::remove_member:
            remove_member(job, random);
            break;
        case GroupAction::wrong_join:
            send_wrong_request(job, random);
            break;
    }
}

template <class Message, class Decode, class Error>
void GroupAdmin::call(const Job& job, const Message& request, Decode decode, Error error) {
    link_.call(request, decode, config_.request_timeout,
               [this, on_answer = job.on_answer, error](const auto* response) {
                   if (response != nullptr) {
                       link_.handle_passing(error(*response));
                       if (on_answer) {
                           on_answer();
                       }
                   }
               });
}

GroupHistory GroupAdmin::new_process(const Job& job) {
    return GroupHistory{recorder_, port_, fmt::format("admin.{}", ++processes_), name_of(job)};
}

// ---------------------------------------------------------------------------------------------
// Members

void GroupAdmin::list(const Job& job) {
    call(job, protocol::ListGroupsRequest{}, protocol::decode<protocol::ListGroupsResponse>,
         own_error);
}

void GroupAdmin::list_at_next_broker() {
    if (std::uint32_t const broker = lists_++ % topics_.brokers(); lister_.reach(broker)) {
        lister_.call_at(broker, protocol::ListGroupsRequest{},
                        protocol::decode<protocol::ListGroupsResponse>, config_.request_timeout,
                        [](const protocol::ListGroupsResponse* /*response*/) {});
    }
}

void GroupAdmin::describe(const Job& job, broker::Random& random) {
    protocol::DescribeGroupsRequest request{.groups = {name_of(job)}};
    if (one_in(4, random)) {
        request.groups.push_back(missing_group);
        request.groups.push_back(run_.groups.back().name);
    }
    call(job, request, protocol::decode<protocol::DescribeGroupsResponse>, first_group_error);
    fetch_offsets(job, random);
}

void GroupAdmin::remove_member(const Job& job, broker::Random& random) {
    const MemberIdentity& member = job.member;
    bool const names_instance = member.instance && !one_in(4, random);
    protocol::LeaveGroupRequest request{
        .group = one_in(16, random) ? std::string_view{} : name_of(job), .member = member.id};
    request.members.push_back(
        {names_instance && one_in(2, random) ? "" : request.member,
         names_instance ? std::optional<std::string_view>{*member.instance} : std::nullopt});
    if (one_in(3, random)) {  // a former process of the instance: alone, or behind the present one
        protocol::LeavingMember const former{"stranger", request.members[0].instance};
        (one_in(2, random) ? request.members[0] : request.members.add()) = former;
    }
    call(job, request, protocol::decode<protocol::LeaveGroupResponse>, own_error);
}

void GroupAdmin::send_wrong_request(const Job& job, broker::Random& random) {
    MemberIdentity as = job.member;
    // Either the member's previous generation, or the present one with an id that no member has.
    if (one_in(2, random)) {
        --as.generation;
    } else {
        as.id = "stranger";
    }
    std::optional<std::string_view> const instance = as.instance;
    std::string_view const group = one_in(8, random) ? std::string_view{} : name_of(job);
    switch (random.below(4)) {
        case 0:
            call(job, protocol::HeartbeatRequest{group, as.generation, as.id, instance},
                 protocol::decode<protocol::HeartbeatResponse>, own_error);
            break;
        case 1:
            call(job, protocol::SyncGroupRequest{group, as.generation, as.id, {}, instance},
                 protocol::decode<protocol::SyncGroupResponse>, own_error);
            break;
        case 2: {
            std::uint32_t const first = *partitions_.begin();
            broker::Offset const offset = topics_.topic_of(broker::PartitionId{first}).first_offset;
            commit(job, {{first, offset.value()}}, as, random);
            break;
        }
        default:
            send_wrong_join(job, random);
    }
}

void GroupAdmin::send_wrong_join(const Job& job, broker::Random& random) {
    // An empty group admits another protocol, and must then wait for this session to end.
    constexpr std::int32_t session_ms = 100;
    protocol::JoinGroupRequest request{
        .group = name_of(job),
        .session_timeout_ms = session_ms,
        .protocol_type = "consumer",
        .protocols = {{protocol_name(run_.groups[job.group].assignor), {}}}};
    std::string_view const other_assignor =
        protocol_name(other_than(run_.groups[job.group].assignor));
    constexpr std::uint64_t sent_max_bytes = 1 << 20;
    std::uint64_t const list_max_bytes = run_.tuning.groups.member_list_max_bytes;
    Bytes subscription;
    constexpr std::uint64_t mistakes = 7;
    switch (random.below(mistakes)) {
        case 0:
            request.group = "";
            break;
        case 1:
            request.session_timeout_ms = one_in(2, random) ? 0 : INT32_MAX;
            break;
        case 2:
            request.protocol_type = one_in(2, random) ? "" : "connect";
            break;
        case 3:
            request.protocols.clear();
            break;
        case 4:  // an assignor that no member offers, or only some
            request.protocols[0].name = one_in(2, random) ? "custom" : other_assignor;
            break;
        case 5:
            if (list_max_bytes <= sent_max_bytes) {
                subscription.resize(list_max_bytes + 1);
                request.protocols[0].metadata = subscription;
                request.instance = "large";  // so that it need not learn its id first
                break;
            }
            [[fallthrough]];
        default:
            request.member = "stranger";
            request.instance = job.member.instance;
    }
    call(job, request, protocol::decode<protocol::JoinGroupResponse>, own_error);
}

// ---------------------------------------------------------------------------------------------
// Offsets

void GroupAdmin::delete_group(const Job& job, broker::Random& random) {
    protocol::DeleteGroupsRequest request{.groups = {name_of(job)}};
    if (one_in(3, random)) {
        request.groups.push_back(one_in(2, random) ? missing_group : name_of(job));
    }
    GroupHistory history = new_process(job);
    history.delete_group(OpType::invoke);
    link_.call(request, protocol::decode<protocol::DeleteGroupsResponse>, config_.request_timeout,
               [this, history, job](const protocol::DeleteGroupsResponse* response) mutable {
                   if (response == nullptr) {
                       history.delete_group(OpType::info);
                       return;
                   }
                   KafkaError const error = first_group_error(*response);
                   history.delete_group(error == KafkaError::none     ? OpType::ok
                                        : link_.handle_passing(error) ? OpType::info
                                                                      : OpType::fail);
                   job.on_answer();
               });
    // The answer must show the deletion, because the request follows it on the same connection.
    fetch_offsets(job, random);
}

void GroupAdmin::fetch_offsets(const Job& job, broker::Random& random,
                               std::function<void(PartitionOffsets)> then) {
    protocol::OffsetFetchRequest request{.group = name_of(job)};
    constexpr std::int16_t version_of_all_topics = 2;
    if (link_.version_of(request.api) < version_of_all_topics || one_in(2, random)) {
        add_by_topic(request.topics.emplace(), partitions_, topics_,
                     [](std::uint32_t /*partition*/, std::int32_t index) { return index; });
    }
    link_.call(request, protocol::decode<protocol::OffsetFetchResponse>, config_.request_timeout,
               [this, then = std::move(then)](const protocol::OffsetFetchResponse* response) {
                   if (response == nullptr) {
                       return;
                   }
                   link_.handle_passing(error_of(*response));
                   if (then && error_of(*response) == KafkaError::none) {
                       then(offsets_of(*response, topics_));
                   }
               });
}

void GroupAdmin::set_offsets(const Job& job, broker::Random& random) {
    // As kafka-consumer-groups --reset-offsets, with --to-offset or --shift-by.
    bool const shifts = one_in(2, random);
    auto set = [this, job, random](PartitionOffsets found) mutable {
        constexpr std::int64_t most = 10;
        PartitionOffsets offsets;
        for (std::uint32_t const partition : partitions_) {
            std::int64_t const first =
                topics_.topic_of(broker::PartitionId{partition}).first_offset.value();
            std::int64_t const from = std::max(first, found[partition]);
            if (offsets.empty() || one_in(2, random)) {
                offsets[partition] = std::max(first, from + random.between(-most, most));
            }
        }
        if (link_.is_ready()) {
            commit(job, offsets, {.id = "", .generation = -1}, random);
        }
    };
    if (shifts) {
        fetch_offsets(job, random, set);
    } else {
        set({});
    }
}

void GroupAdmin::commit(const Job& job, const PartitionOffsets& offsets, const MemberIdentity& as,
                        broker::Random& random) {
    GroupHistory history = new_process(job);
    std::string const mark = fmt::format("admin.{}", processes_);
    protocol::OffsetCommitRequest request = commit_request(name_of(job), offsets, mark, topics_);
    request.generation = as.generation;
    request.member = as.id;
    request.instance = as.instance;
    if (one_in(2, random)) {  // only versions up to 4 send it
        std::int64_t const usual_ms =
            run_.tuning.groups.offsets_retention.nanoseconds() / 1'000'000;
        std::array const retentions{usual_ms / 2, usual_ms * 2, INT64_MAX};
        request.retention_ms = retentions.at(random.below(retentions.size()));
    }
    constexpr std::size_t too_long_bytes = 4097;
    std::string const too_long(too_long_bytes, 'm');
    if (one_in(4, random)) {  // two parts that the coordinator must refuse
        protocol::CommittedPartition part = request.topics[0].partitions[0];
        request.topics.push_back({"missing", {part}});
        part.metadata = too_long;
        request.topics[0].partitions.push_back(part);
    }
    history.commit(OpType::invoke, offsets, as.generation);
    link_.call(request, protocol::decode<protocol::OffsetCommitResponse>, config_.request_timeout,
               [this, history, job, offsets, generation = as.generation](
                   const protocol::OffsetCommitResponse* response) mutable {
                   std::optional<KafkaError> const error = error_of(response);
                   history.commit(commit_outcome(error), offsets, generation);
                   if (error) {
                       link_.handle_passing(*error);
                       job.on_answer();
                   }
               });
    fetch_offsets(job, random);
}

}  // namespace brokersim
