// Follows each accepted request through the notices of the brokers to the log of the leader.
#include "sim/oracle/invariants/newest_move.h"

#include "sim/clients/answer_parts.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::Reassignment;
using broker::raft::ids_of;

namespace {

constexpr std::int64_t lifetime_in_timeouts = 8;  // the manual's 8 s

std::vector<Reassignment> notices_in(ByteSpan datagram) {
    if (!broker::is_notice(datagram, broker::NoticeKind::reassignment)) {
        return {};
    }
    return broker::decode_reassignments(datagram).value_or(std::vector<Reassignment>{});
}

}  // namespace

NewestMove::NewestMove(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      lifetime_{tuning.raft.election_timeout * lifetime_in_timeouts},
      requests_(topics_.partitions().size()),
      known_{topics_} {}

std::optional<std::size_t> NewestMove::request_of(const Reassignment& notice) const {
    const std::vector<Request>& requests = requests_[notice.partition.value()];
    for (std::size_t i = requests.size(); i-- > 0;) {
        if (std::ranges::count(requests[i].notices, notice) > 0) {
            return i;
        }
    }
    return std::nullopt;
}

bool NewestMove::was_asked(PartitionId partition, const Voters& to) const {
    return std::ranges::count(requests_[partition.value()], to, &Request::to) > 0;
}

// ---------------------------------------------------------------------------------------------
// Notices

void NewestMove::on_step(std::uint32_t node, const broker::Node& state, const broker::Event& event,
                         broker::Instant clock, bool listens) {
    step_.clock = clock;
    step_.accepted.reset();
    step_.begun.clear();
    step_.before.clear();
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&event);
        datagram != nullptr && listens) {
        for (const Reassignment& notice : notices_in(datagram->bytes)) {
            on_heard(node, notice);
        }
    }
    note_moves(node, state, event);
}

void NewestMove::learn(std::uint32_t node, const Reassignment& notice) {
    Known& known = known_.at(node, notice.partition);
    if (!knows(known) || known.newest != notice) {
        step_.before.emplace_back(notice.partition, knows(known) ? known.newest.to : Voters{});
        known.is_due = false;
    }
    known.newest = notice;
    known.until = step_.clock.monotonic + lifetime_;
    if (!known.highest || notice.is_newer_than(*known.highest)) {
        known.highest = notice;
    }
}

void NewestMove::on_heard(std::uint32_t node, const Reassignment& notice) {
    const Known& known = known_.at(node, notice.partition);
    // Past its lifetime, the broker may or may not know a notice that outranks this one.
    bool const is_outranked = knows(known) ? known.newest.is_newer_than(notice)
                                           : known.highest && known.highest->is_newer_than(notice);
    if (!is_outranked) {
        learn(node, notice);
    }
}

void NewestMove::on_datagram(std::uint32_t node, ByteSpan datagram) {
    for (const Reassignment& notice : notices_in(datagram)) {
        on_announced(node, notice);
    }
}

void NewestMove::on_announced(std::uint32_t node, const Reassignment& notice) {
    PartitionId const partition = notice.partition;
    std::vector<Request>& requests = requests_[partition.value()];
    const Known& known = known_.at(node, partition);
    std::optional<std::size_t> const held = knows(known) ? request_of(known.newest) : std::nullopt;
    if (step_.accepted && step_.accepted->partition == partition &&
        step_.accepted->to == notice.to) {
        step_.accepted.reset();
        requests.push_back({notice.to, {notice}, held});
        asked_.insert(partition);
        if (std::cmp_less(notice.number, step_.clock.wall.nanoseconds())) {
            violations_.add("R30.order", node, [&] {
                return fmt::format("n{} dates the move of {} to {} before its own clock", node,
                                   topics_.label(partition), brokers_text(notice.to));
            });
        }
    } else if (request_of(notice)) {
        return;  // a repetition
    } else if (held && requests[*held].to == notice.to) {
        requests[*held].notices.push_back(notice);
    } else if (!was_asked(partition, notice.to)) {
        violations_.add("R30.unasked", node, [&] {
            return fmt::format("n{} announces a move of {} to {}, which no broker has accepted",
                               node, topics_.label(partition), brokers_text(notice.to));
        });
        return;
    } else {
        requests.push_back({notice.to, {notice}, std::nullopt});  // adapted, from an unknown one
    }
    learn(node, notice);
    check_order(node, partition);
}

void NewestMove::check_order(std::uint32_t node, PartitionId partition) {
    const std::vector<Request>& requests = requests_[partition.value()];
    violations_.checked(Rule::r30);
    for (const Request& newer : requests) {
        if (!newer.replaces || requests[*newer.replaces].to == newer.to) {
            continue;
        }
        const Request& older = requests[*newer.replaces];
        auto const outranks = [&](const Reassignment& notice) {
            return notice.is_newer_than(newer.notices.front());
        };
        if (std::ranges::any_of(older.notices, outranks)) {
            violations_.add("R30.order", node, [&] {
                return fmt::format(
                    "after a notice of n{}, the move of {} to {} outranks the move to {} that has "
                    "replaced it",
                    node, topics_.label(partition), brokers_text(older.to), brokers_text(newer.to));
            });
        }
    }
}

// ---------------------------------------------------------------------------------------------
// The leader

void NewestMove::note_moves(std::uint32_t node, const broker::Node& state,
                            const broker::Event& event) {
    if (const auto* const order = std::get_if<broker::AdminRequested>(&event)) {
        if (const auto* const change = std::get_if<broker::ChangeMembers>(&order->what)) {
            ordered_.emplace(order->partition, ids_of(change->voters));
        }
    }
    for (const broker::Fact& fact : state.facts()) {
        const broker::Replica* const replica =
            fact.kind == broker::FactKind::appended ? state.replica(fact.partition) : nullptr;
        if (replica == nullptr || !replica->leads() || logs_.has_ended(fact.partition)) {
            continue;
        }
        const InfoLog& memory = logs_.memory(node, fact.partition);
        if (memory.configuration_index(fact.last) < fact.index) {
            continue;
        }
        const broker::raft::Configuration& members = *memory.configuration_at(fact.last);
        if (members.joint() && ids_of(members.voters) != ids_of(members.outgoing)) {
            step_.begun.emplace_back(fact.partition, ids_of(members.voters));
        }
    }
}

void NewestMove::on_step_over(std::uint32_t node, const broker::Node& state) {
    if (step_.accepted && topics_.brokers() > 1) {
        violations_.add("R30.unsent", node, [&] {
            return fmt::format("n{} accepts to move {} to {}, and tells no other broker", node,
                               topics_.label(step_.accepted->partition),
                               brokers_text(step_.accepted->to));
        });
    }
    for (const auto& [partition, target_before] : step_.before) {
        const broker::Replica* const replica = state.replica(partition);
        if (replica != nullptr && replica->leads()) {
            Known& known = known_.at(node, partition);
            Voters const voters = ids_of(replica->raft().configuration().voters);
            known.is_due = known.newest.to != voters &&
                           (known.is_due || known.newest.from == voters || target_before == voters);
            known.stepped_at = step_.clock.monotonic;
        }
    }
    for (const auto& [partition, to] : step_.begun) {
        check_begun(node, partition, to);
    }
    for (PartitionId const partition : asked_) {
        if (known_.at(node, partition).is_due) {
            check_pursued(node, partition, state);
        }
    }
}

void NewestMove::check_begun(std::uint32_t node, PartitionId partition, const Voters& to) {
    Known& known = known_.at(node, partition);
    known.is_due = false;
    if (ordered_.contains({partition, to})) {
        return;
    }
    violations_.checked(Rule::r30);
    if (!was_asked(partition, to)) {
        violations_.add("R30.unasked", node, [&] {
            return fmt::format("n{} moves {} to {}, which no broker has accepted", node,
                               topics_.label(partition), brokers_text(to));
        });
    } else if (knows(known) && known.newest.to != to) {
        violations_.add("R30.older", node, [&] {
            return fmt::format("n{} moves {} to {}, although it knows a newer request for {}", node,
                               topics_.label(partition), brokers_text(to),
                               brokers_text(known.newest.to));
        });
    }
}

void NewestMove::check_pursued(std::uint32_t node, PartitionId partition,
                               const broker::Node& state) {
    Known& known = known_.at(node, partition);
    Time const now = step_.clock.monotonic;
    // A leader renews the request from time to time, which it cannot do while it is paused.
    bool const was_paused = now - std::exchange(known.stepped_at, now) > lifetime_ / 2;
    const broker::Replica* const replica = state.replica(partition);
    broker::Node::Placement const view = state.placement_of(partition, now);
    // A notice of the deletion may reach a leader that has missed the entry which orders it.
    if (was_paused || logs_.has_ended(partition) || state.state() != broker::NodeState::running ||
        replica == nullptr || !replica->leads() || replica->records().ending() ||
        view.leader.value() != node) {
        known.is_due = false;
        return;
    }
    known.until = std::max(known.until, now + lifetime_ / 2);
    violations_.checked(Rule::r30);
    if (!replica->raft().configuration().joint() && view.moves_to != known.newest.to) {
        violations_.add("R30.dropped", node, [&] {
            return fmt::format("n{} keeps {} on {}, although the newest request is for {}", node,
                               topics_.label(partition), brokers_text(view.voters),
                               brokers_text(known.newest.to));
        });
    }
}

}  // namespace brokersim
