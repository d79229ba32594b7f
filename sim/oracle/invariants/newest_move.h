// NewestMove: of the reassignments of a partition that brokers have accepted, the newest one wins.
// Checks R30.
//
// Brokers may be cut off, and clocks differ, so the promise has limits:
//
// - A request is newer than every request that its broker knew when it accepted it, whatever the
//   clocks say. Of two requests that were accepted unaware of each other, the wall clocks decide.
// - A broker certainly acts on a request for 8 election timeouts after it has accepted or first
//   heard of it, and a leader for as long as the move is due. A drill checks restarts
//   (sim/drills/restart.cpp).
// - A request has no effect if its broker knew outdated voters, unless the request before it has
//   replaced those.
//
// Brokers tell each other of a request in a notice with a number (broker/notice.h), and this
// rule reads those notices as they are sent and delivered.
#pragma once

#include "broker_core/protocol/frame.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/answer_parts.h"
#include "sim/oracle/invariants/checker.h"

#include <set>

namespace brokersim {

class NewestMove : Checker {
public:
    explicit NewestMove(const Evidence& evidence) : Checker{evidence}, calls_{*evidence.calls} {}
    static bool applies(const Evidence& evidence) { return evidence.calls != nullptr; }

    /// A cancellation is a move to the voters that the broker knows.
    void on(const RequestArrived& e) {
        if (e.request.kind == RequestKind::admin && (asked_ = calls_[e.request.call].move) &&
            asked_->to.empty()) {
            asked_->to = e.broker.placement_of(asked_->partition, e.now).voters;
        }
        if (asked_) {
            wish_before_ = wish_of(e.broker, asked_->partition);
        }
    }

    void on(const StepBegan& /*e*/) { step_ = {}; }

    void on(const LeaderReconfigured& e) {
        if (e.members.joint() && ids_of(e.members.voters) != ids_of(e.members.outgoing)) {
            step_.begun.emplace_back(e.model.id, ids_of(e.members.voters));
        }
    }

    void on(const StepHandled& e) {
        step_.now = e.now;
        step_.wall = e.wall;
        const auto* const order = std::get_if<broker::AdminRequested>(&e.cause);
        if (const auto* const change =
                order == nullptr ? nullptr : std::get_if<broker::ChangeMembers>(&order->what)) {
            ordered_.emplace(order->partition, ids_of(change->voters));
        }
        // The answer waits for the disk, but the request acts at once.
        if (asked_ && std::holds_alternative<broker::RequestReceived>(e.cause)) {
            Notice const wish = wish_of(e.broker, asked_->partition);
            if (wish != wish_before_ && wish.to == asked_->to) {
                accept(*asked_);
            }
            asked_.reset();
        }
        const auto* const datagram = std::get_if<broker::DatagramReceived>(&e.cause);
        if (datagram == nullptr || e.began_in != broker::NodeState::running ||
            !broker::is_notice(datagram->bytes, broker::NoticeKind::reassignment)) {
            return;
        }
        for (const Notice& notice :
             broker::decode_reassignments(datagram->bytes).value_or(std::vector<Notice>{})) {
            const Known& known = known_.at(e.node, notice.partition);
            // Past its lifetime, the broker may or may not know a notice that outranks this one.
            if (!(knows(known) ? known.newest : known.highest.value_or(notice))
                     .is_newer_than(notice)) {
                learn(e.node, notice);
            }
        }
    }

    void on(const Answered& e) {
        if (e.request.kind != RequestKind::admin || !calls_[e.request.call].move) {
            return;
        }
        const AdminCall& call = calls_[e.request.call];
        auto const frame = broker::protocol::decode_response_frame(e.payload);
        auto const parts = frame ? parts_of(call.api, call.version, frame->body) : std::nullopt;
        if (parts && parts->size() == 1 && !call.move->to.empty() && topics_.brokers() > 1 &&
            parts->front().error == broker::protocol::KafkaError::none) {
            require("R30.unsent", was_asked(call.move->partition, call.move->to), e.node,
                    "accepts to move {} to {}, and tells no other broker",
                    model_[call.move->partition].name, brokers_text(call.move->to));
        }
    }

    /// The broker accepts the move in the present step.
    void accept(const Move& move) { step_.accepted = move; }

    void on(const MoveAnnounced& e) {
        const Notice& notice = e.notice;
        const std::string& name = model_[notice.partition].name;
        std::vector<Request>& requests = requests_[notice.partition];
        const Known& known = known_.at(e.node, notice.partition);
        std::optional<std::size_t> const held =
            knows(known) ? request_of(requests, known.newest) : std::nullopt;
        if (step_.accepted && step_.accepted->partition == notice.partition &&
            step_.accepted->to == notice.to) {
            step_.accepted.reset();
            requests.push_back({notice.to, {notice}, held});
            require("R30.order", std::cmp_greater_equal(notice.number, step_.wall.nanoseconds()),
                    e.node, "dates the move of {} to {} before its own clock", name,
                    brokers_text(notice.to));
        } else if (request_of(requests, notice)) {
            return;  // a repetition
        } else if (held && requests[*held].to == notice.to) {
            requests[*held].notices.push_back(notice);
        } else if (require("R30.unasked", was_asked(notice.partition, notice.to), e.node,
                           "announces a move of {} to {}, which no broker has accepted", name,
                           brokers_text(notice.to))) {
            requests.push_back(
                {notice.to, {notice}, std::nullopt});  // adapted, from an unknown one
        } else {
            return;
        }
        learn(e.node, notice);
        check_order(e.node, name, requests);
    }

    void on(const StepEnded& e) {
        if (step_.accepted) {
            require("R30.unsent", topics_.brokers() == 1, e.node,
                    "accepts to move {} to {}, and tells no other broker",
                    model_[step_.accepted->partition].name, brokers_text(step_.accepted->to));
        }
        for (const auto& [partition, target_before] : step_.before) {
            const broker::Replica* const replica = e.broker.replica(partition);
            if (replica != nullptr && replica->leads()) {
                Known& known = known_.at(e.node, partition);
                Voters const voters = ids_of(replica->raft().configuration().voters);
                known.is_due =
                    known.newest.to != voters &&
                    (known.is_due || known.newest.from == voters || target_before == voters);
                known.stepped_at = e.now;
            }
        }
        for (const auto& [partition, to] : step_.begun) {
            check_begun(e.node, model_[partition], to);
        }
        for (const auto& [partition, requests] : requests_) {
            if (known_.at(e.node, partition).is_due) {
                check_pursued(e, model_[partition]);
            }
        }
    }

    void on(const ProcessEnded& e) {
        for (const PartitionModel& partition : model_.partitions) {
            Known& known = known_.at(e.node, partition.id);
            known = Known{.highest = known.highest};  // its disk may have that one
        }
    }

private:
    using Notice = broker::Reassignment;
    using Voters = std::vector<broker::BrokerId>;
    static constexpr auto ids_of = broker::raft::ids_of;

    struct Request {
        Voters to;
        /// The first notice, and one more each time that a leader adapts it to other voters.
        std::vector<Notice> notices;
        std::optional<std::size_t> replaces;  // the request that its broker knew
    };
    /// A lower bound on the knowledge of one process about one partition.
    struct Known {
        std::optional<Notice> highest;  // of all notices that it has met
        Notice newest;                  // it certainly knows this one ...
        Time until;                     // ... until then, by its monotonic clock
        bool is_due = false;            // it leads, and has to pursue `newest`
        Time stepped_at;                // while is_due
    };
    struct Step {
        Time now;
        Time wall;
        std::optional<Move> accepted;                        // and not announced so far
        std::vector<std::pair<PartitionId, Voters>> begun;   // moves that the leader has appended
        std::vector<std::pair<PartitionId, Voters>> before;  // of news: the target that it replaced
    };

    static Notice wish_of(const broker::Node& node, PartitionId partition) {
        const broker::NewestWishes& wishes = node.wishes().first;
        auto const found = wishes.find(partition);
        return found == wishes.end() ? Notice{} : found->second.wish;
    }

    [[nodiscard]] bool knows(const Known& known) const { return step_.now < known.until; }

    static std::optional<std::size_t> request_of(const std::vector<Request>& requests,
                                                 const Notice& notice) {
        for (std::size_t i = requests.size(); i-- > 0;) {
            if (std::ranges::count(requests[i].notices, notice) > 0) {
                return i;
            }
        }
        return std::nullopt;
    }

    bool was_asked(PartitionId partition, const Voters& to) {
        return std::ranges::count(requests_[partition], to, &Request::to) > 0;
    }

    void learn(std::uint32_t node, const Notice& notice) {
        Known& known = known_.at(node, notice.partition);
        if (known.highest != notice) {
            step_.before.emplace_back(notice.partition, knows(known) ? known.newest.to : Voters{});
            known.is_due = false;
            known.until = step_.now + lifetime_;
        }
        known.newest = notice;
        if (!known.highest || notice.is_newer_than(*known.highest)) {
            known.highest = notice;
        }
    }

    /// The first notice of a request outranks all those of the request that it replaces.
    void check_order(std::uint32_t node, const std::string& name,
                     const std::vector<Request>& requests) {
        for (const Request& newer : requests) {
            const Request& older = newer.replaces ? requests[*newer.replaces] : newer;
            auto const outranks = [&](const Notice& notice) {
                return notice.is_newer_than(newer.notices.front());
            };
            if (older.to != newer.to && std::ranges::any_of(older.notices, outranks)) {
                require("R30.order", false, node,
                        "sends a notice by which the move of {} to {} outranks the move to {} that "
                        "has replaced it",
                        name, brokers_text(older.to), brokers_text(newer.to));
            }
        }
    }

    void check_begun(std::uint32_t node, const PartitionModel& partition, const Voters& to) {
        Known& known = known_.at(node, partition.id);
        known.is_due = false;
        if (!ordered_.contains({partition.id, to}) &&
            require("R30.unasked", was_asked(partition.id, to), node,
                    "moves {} to {}, which no broker has accepted", partition.name,
                    brokers_text(to))) {
            require("R30.older", !knows(known) || known.newest.to == to, node,
                    "moves {} to {}, although it knows a newer request for {}", partition.name,
                    brokers_text(to), brokers_text(known.newest.to));
        }
    }

    /// A leader pursues the newest request until the voters change; L3 demands that they do.
    void check_pursued(const AtBroker& e, const PartitionModel& partition) {
        Known& known = known_.at(e.node, partition.id);
        // A leader renews the request from time to time, which it cannot do while it is paused.
        bool const was_paused = e.now - std::exchange(known.stepped_at, e.now) > lifetime_ / 2;
        const broker::Replica* const replica = e.broker.replica(partition.id);
        broker::Node::Placement const view = e.broker.placement_of(partition.id, e.now);
        // A notice of the deletion may reach a leader that has missed the entry which orders it.
        if (was_paused || partition.has_ended || e.broker.state() != broker::NodeState::running ||
            replica == nullptr || !replica->leads() || replica->records().ending() ||
            view.leader.value() != e.node) {
            known.is_due = false;
            return;
        }
        known.until = std::max(known.until, e.now + lifetime_ / 2);
        if (!replica->raft().configuration().joint() && view.moves_to != known.newest.to) {
            require(
                "R30.dropped", false, e.node,
                "has {} on {} and takes {} for its target, although the newest request is for {}",
                partition.name, brokers_text(view.voters), brokers_text(view.moves_to),
                brokers_text(known.newest.to));
        }
    }

    const std::deque<AdminCall>& calls_;                     // by RequestTag::call
    Duration lifetime_ = tuning_.raft.election_timeout * 8;  // the manual's 8 s
    Notice wish_before_;         // at the broker of the last request, when that arrived
    std::optional<Move> asked_;  // by the last request
    std::map<PartitionId, std::vector<Request>> requests_;  // in the order of acceptance
    std::set<std::pair<PartitionId, Voters>> ordered_;      // changes that bypass the protocol
    PerReplica<Known> known_{topics_};
    Step step_;
};

}  // namespace brokersim
