// Member: the machine of one member of a group, which starts and supervises its processes.
//
// Usually it runs one process. If a stalled one is replaced, that one returns as a zombie, and is
// closed a session timeout later. If the newest one is fenced, the machine starts another.
#pragma once

#include "sim/clients/client.h"
#include "sim/clients/group/consumer.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

class Member final : public Endpoint {
public:
    Member(MemberSetup setup, Time starts_at);

    void on_connected(std::uint32_t connection) override;
    void on_closed(std::uint32_t connection) override;
    void on_response(std::uint32_t connection, const FrameInFlight& frame) override;
    void on_timer() override;
    void pump() override;

    // These act on the newest process; see MemberControl.
    [[nodiscard]] bool is_in(MemberPhase phase) const;
    void start();
    void crash();
    void leave();
    void stall(StallPart part);
    void resume();
    void resubscribe(std::optional<std::uint64_t> seed);
    /// Ends all processes for good.
    void stop();

    [[nodiscard]] const MemberSetup& setup() const { return setup_; }
    /// The processes that are not over, oldest first.
    [[nodiscard]] const std::vector<std::unique_ptr<Consumer>>& processes() const {
        return processes_;
    }

private:
    /// nullptr unless it runs, and does not close.
    [[nodiscard]] Consumer* newest() const;
    void deliver(const std::function<void(Endpoint&)>& event);
    /// Lets pump() run in an event of its own, since a fault may act inside any other event.
    void wake_now();

    MemberSetup setup_;
    std::set<std::string> topics_;
    std::vector<std::unique_ptr<Consumer>> processes_;
    std::uint32_t started_ = 0;
    bool is_wanted_ = true;  // whether a process should run
    Time starts_at_;
    Time armed_ = Time::never();
};

}  // namespace brokersim
