// Starts, stalls and ends the processes of a member, and passes events to them.
#include "sim/clients/group/member.h"

#include <algorithm>
#include <utility>

namespace brokersim {

Member::Member(MemberSetup setup, Time starts_at)
    : setup_{std::move(setup)}, topics_{subscribed_topics(setup_.topics)}, starts_at_{starts_at} {}

Consumer* Member::newest() const {
    return !processes_.empty() && processes_.back()->is_running() ? processes_.back().get()
                                                                  : nullptr;
}

// ---------------------------------------------------------------------------------------------
// Events

void Member::deliver(const std::function<void(Endpoint&)>& event) {
    for (const std::unique_ptr<Consumer>& process : processes_) {
        process->deliver(event);
    }
    pump();
}

void Member::on_connected(std::uint32_t connection) {
    deliver([connection](Endpoint& client) { client.on_connected(connection); });
}

void Member::on_closed(std::uint32_t connection) {
    deliver([connection](Endpoint& client) { client.on_closed(connection); });
}

void Member::on_response(std::uint32_t connection, const FrameInFlight& frame) {
    deliver([connection, frame](Endpoint& client) { client.on_response(connection, frame); });
}

void Member::on_timer() {
    if (setup_.port.now() >= armed_) {
        armed_ = Time::never();
    }
    deliver([](Endpoint& client) { client.on_timer(); });
}

void Member::pump() {
    Time const now = setup_.port.now();
    if (is_wanted_ && now >= starts_at_) {
        starts_at_ = Time::never();
        processes_.push_back(std::make_unique<Consumer>(setup_, ++started_, topics_));
    }
    Time deadline = Time::never();
    for (const std::unique_ptr<Consumer>& process : processes_) {
        process->run();
        deadline = earlier(deadline, process->deadline());
    }
    std::erase_if(processes_, [](const auto& process) { return process->is_over(); });
    if (is_wanted_) {
        if (newest() == nullptr && started_ > 0) {
            starts_at_ = earlier(starts_at_, now + setup_.config.session_timeout);
        }
        deadline = earlier(deadline, starts_at_);
    }
    if (deadline < armed_) {
        armed_ = std::max(deadline, now);
        setup_.port.wake(setup_.client.id, armed_);
    }
}

void Member::wake_now() {
    armed_ = setup_.port.now();
    setup_.port.wake(setup_.client.id, armed_);
}

// ---------------------------------------------------------------------------------------------
// Faults

bool Member::is_in(MemberPhase phase) const {
    const Consumer* const process = newest();
    return process != nullptr && process->is_in(phase);
}

void Member::start() {
    Consumer* const process = newest();
    is_wanted_ = true;
    if (process == nullptr || process->is_stalled()) {
        starts_at_ = setup_.port.now();
        wake_now();
    }
}

void Member::crash() {
    is_wanted_ = false;
    if (Consumer* const process = newest()) {
        process->crash();
    }
}

void Member::leave() {
    is_wanted_ = false;
    if (Consumer* const process = newest()) {
        process->close_at(setup_.port.now());
        wake_now();
    }
}

void Member::stall(StallPart part) {
    if (Consumer* const process = newest()) {
        process->stall(part);
        wake_now();
    }
}

void Member::resume() {
    bool const is_newest_replaced = starts_at_ != Time::never() || !is_wanted_;
    for (const std::unique_ptr<Consumer>& process : processes_) {
        if (process->is_stalled() && (process != processes_.back() || is_newest_replaced)) {
            process->close_at(setup_.port.now() + setup_.config.session_timeout);
        }
        process->resume();
    }
    wake_now();
}

void Member::resubscribe(std::optional<std::uint64_t> seed) {
    topics_ = subscribed_topics(setup_.topics);
    if (seed) {
        // Drops one topic, or adds one that does not exist.
        broker::Random random{*seed, "member.subscription"};
        std::uint64_t const dropped = random.below(topics_.size() + 1);
        if (dropped < topics_.size()) {
            topics_.erase(std::next(topics_.begin(), static_cast<std::ptrdiff_t>(dropped)));
        }
        topics_.insert("missing-" + std::to_string(random.below(UINT16_MAX)));
    }
    if (Consumer* const process = newest()) {
        process->subscribe(topics_);
        wake_now();
    }
}

void Member::stop() {
    is_wanted_ = false;
    for (const std::unique_ptr<Consumer>& process : std::exchange(processes_, {})) {
        process->crash();
    }
}

}  // namespace brokersim
