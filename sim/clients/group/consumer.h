// Consumer: one process of a member: a Kafka consumer client, and the application that polls it.
#pragma once

#include "faults/fault.h"
#include "sim/clients/group/application.h"

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace brokersim {

/// All that the processes of one member are started with.
struct MemberSetup {
    const RunConfig& run;
    const MemberConfig& config;
    ClientConfig client;
    std::string name;  // "billing/2"
    const broker::Topics& topics;
    ClientPort& port;
    Recorder& recorder;
};

class Consumer {
public:
    /// number: of this process among those of its member, from 1.
    Consumer(const MemberSetup& setup, std::uint32_t number, std::set<std::string> topics);
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;
    ~Consumer() = default;

    /// Passes an event to both of its network clients, unless the process is stalled or over. A
    /// stalled process keeps the event until it resumes.
    void deliver(const std::function<void(Endpoint&)>& event);
    /// Does all work that is due.
    void run();
    [[nodiscard]] Time deadline() const;

    void subscribe(std::set<std::string> topics);
    void stall(StallPart part);
    void resume();
    /// Closes gracefully at this time.
    void close_at(Time at) { closes_at_ = earlier(closes_at_, at); }
    /// Ends the process at once, and with it its connections.
    void crash() { exit(reports::OpType::info); }

    [[nodiscard]] bool is_over() const { return is_over_; }
    [[nodiscard]] bool is_running() const { return !is_over_ && closes_at_ == Time::never(); }
    [[nodiscard]] bool is_stalled() const { return stall_.has_value(); }
    [[nodiscard]] bool is_in(MemberPhase phase) const;
    [[nodiscard]] const Membership& membership() const { return membership_; }
    [[nodiscard]] const Application& application() const { return application_; }
    [[nodiscard]] const Fetcher& fetcher() const { return fetcher_; }
    [[nodiscard]] const MemberOffsets& offsets() const { return offsets_; }

private:
    void exit(reports::OpType type);
    [[nodiscard]] bool is_frozen() const { return stall_ == StallPart::process; }

    std::string name_;
    GroupHistory history_;
    CoordinatorLink link_;
    Fetcher fetcher_;
    MemberContext context_;
    Membership membership_;
    MemberOffsets offsets_;
    Application application_;
    std::optional<StallPart> stall_;
    std::vector<std::function<void(Endpoint&)>> backlog_;
    Time closes_at_ = Time::never();
    Time exits_at_ = Time::never();  // also if the coordinator cannot be told
    bool is_over_ = false;
};

}  // namespace brokersim
