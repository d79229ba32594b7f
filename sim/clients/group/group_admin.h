// GroupAdmin: the client that administers and monitors consumer groups.
//
// Faults give it jobs. Between them it polls the groups' offsets and members, as a lag monitor
// does, so that the rules see a wrong state before the next commit hides it. It also asks each
// broker in turn for the list of groups, whether or not it knows a coordinator. The client checks
// no answer itself.
#pragma once

#include "faults/fault.h"
#include "scenarios/src/format/run_config.h"
#include "sim/clients/group/coordinator_link.h"
#include "sim/clients/group/member_offsets.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

namespace brokersim {

/// The fields by which a request names a member.
struct MemberIdentity {
    std::string id = "stranger";
    std::optional<std::string> instance;
    std::int32_t generation = 1;
};

class GroupAdmin final : public Endpoint {
public:
    struct Job {
        std::uint32_t group = 0;
        GroupAction action = GroupAction::describe;
        std::uint64_t seed = 0;
        MemberIdentity member;  // the one to remove, or to imitate
        std::function<void()> on_answer;
    };

    GroupAdmin(const ClientConfig& config, const RunConfig& run, const broker::Topics& topics,
               ClientPort& port, Recorder& recorder);

    /// Drops the job if the coordinator stays out of reach for a request timeout.
    void add(Job job);
    void stop();

    void on_connected(std::uint32_t connection) override;
    void on_closed(std::uint32_t connection) override;
    void on_response(std::uint32_t connection, const FrameInFlight& frame) override;
    void on_timer() override;
    void pump() override;

private:
    void send(const Job& job);
    void monitor();
    void list(const Job& job);
    void list_at_next_broker();
    void describe(const Job& job, broker::Random& random);
    void remove_member(const Job& job, broker::Random& random);
    void delete_group(const Job& job, broker::Random& random);
    /// Passes the group's offsets to `then`, if the coordinator returns them.
    void fetch_offsets(const Job& job, broker::Random& random,
                       std::function<void(PartitionOffsets)> then = {});
    void set_offsets(const Job& job, broker::Random& random);
    void commit(const Job& job, const PartitionOffsets& offsets, const MemberIdentity& as,
                broker::Random& random);
    void send_wrong_request(const Job& job, broker::Random& random);
    void send_wrong_join(const Job& job, broker::Random& random);
    /// Sends a request whose answer matters only by its error, which `error` extracts.
    template <class Message, class Decode, class Error>
    void call(const Job& job, const Message& request, Decode decode, Error error);
    /// Each change of offsets is a process of its own in the history, since changes overlap.
    [[nodiscard]] GroupHistory new_process(const Job& job);
    [[nodiscard]] const std::string& name_of(const Job& job) const {
        return run_.groups[job.group].name;
    }

    ClientConfig config_;
    const RunConfig& run_;
    const broker::Topics& topics_;
    ClientPort& port_;
    Recorder& recorder_;
    PartitionSet partitions_;  // those that members subscribe to
    CoordinatorLink link_;
    CoordinatorLink lister_;  // never looks for the coordinator
    broker::Random random_;
    std::deque<std::pair<Time, Job>> jobs_;  // each with the time at which it is dropped
    std::uint64_t processes_ = 0;
    std::uint64_t polls_ = 0;
    Time poll_at_;
    std::uint32_t lists_ = 0;
    Time list_at_;
    bool is_stopped_ = false;
};

}  // namespace brokersim
