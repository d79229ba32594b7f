// Each condition of a settled cluster, in the order in which they are reported.
#include "sim/oracle/settlement.h"

#include "broker_core/broker/tombstone.h"
#include "sim/clients/answer_parts.h"
#include "sim/oracle/post_mortem/wrong_answer.h"

#include <algorithm>
#include <charconv>

namespace brokersim {
namespace {

/// For how many election timeouts a broker may still serve metadata from outdated notices of its
/// peers.
constexpr std::int64_t notices_converge_in = 24;

/// Independent of broker::owner_of(), so that a bug there cannot hide from this check. File names
/// begin with "p" and the partition number.
std::optional<PartitionId> partition_of_file(std::string_view name) {
    std::uint32_t number = 0;
    bool const has_one =
        name.starts_with('p') &&
        std::from_chars(name.data() + 1, name.data() + name.size(), number).ec == std::errc{};
    return has_one ? std::optional{PartitionId{number}} : std::nullopt;
}

/// Whether the replica equals the leader's, which has committed its whole log.
bool are_equal(const broker::Replica& replica, const broker::Replica& leading,
               const PartitionModel& model) {
    // After a legal loss the log starts may differ: one replica may lack the entry that moved the
    // start, while the other has already compacted those records away.
    const broker::Replica& later =
        replica.records().log_start() > leading.records().log_start() ? replica : leading;
    bool const starts_agree =
        replica.records().log_start() == leading.records().log_start() ||
        (model.has_lost_entries() &&
         later.records().log_start() == later.offsets().end_of(later.raft().log().start()));
    LogIndex const end = leading.raft().log().last_index();
    return replica.raft().log().last_index() == end && replica.raft().commit() == end &&
           starts_agree && replica.records().producers() == leading.records().producers() &&
           replica.raft().ballot().hard_state().floor == Term{} &&
           replica.raft().configuration() == leading.raft().configuration();
}

/// The first mistake in the view of one broker; empty: none.
std::string mistake_in(const broker::Node::Placement& told, const broker::Node::Placement& truth,
                       const Hosts& hosts) {
    if (told.leader != truth.leader) {
        return fmt::format("does not name the leader n{}", truth.leader.value());
    }
    if (told.voters != truth.voters) {
        return fmt::format("names the replicas {} instead of {}", brokers_text(told.voters),
                           brokers_text(truth.voters));
    }
    for (broker::BrokerId const voter : truth.in_sync) {
        if (std::ranges::count(told.in_sync, voter) == 0) {
            return fmt::format("does not name n{} as in sync", voter.value());
        }
    }
    bool const could_move =
        !told.moves_to.empty() && std::ranges::all_of(told.moves_to, [&](broker::BrokerId id) {
            return hosts[id.value() - 1].is_healed();
        });
    return could_move ? fmt::format("lists a reassignment to {} that does not proceed",
                                    brokers_text(told.moves_to))
                      : "";
}

}  // namespace

void Settlement::begin() {
    restart_deadline();
    if (MemberSet* const members = clients_.members()) {
        groups_.begin(*members);
    }
    oracle_.trace.line([&] { return fmt::format("-- settle deadline: {}", deadline_ - Time{}); });
}

Settlement::State Settlement::check() {
    if (!settled_since_ && !oracle_.config.settle && progress_.has_advanced()) {
        deadline_ = std::max(deadline_, new_deadline());
    }
    Unmet why = unsettled();
    Time const now = oracle_.now();
    if (why) {
        settled_since_.reset();
    } else {
        const broker::RaftTuning& raft = oracle_.config.tuning.raft;
        Duration const election = raft.election_timeout + raft.election_jitter;
        settled_since_ = settled_since_.value_or(now);
        if (now - *settled_since_ < election * 2) {
            return State::waiting;
        }
        why = of_any_partition(&Settlement::wrong_metadata);
        if (!why) {
            return State::over;
        }
        if (!std::exchange(awaits_notices_, true)) {
            deadline_ = std::max(deadline_, new_deadline() + election * notices_converge_in);
        }
    }
    if (!is_late()) {
        return State::waiting;
    }
    if (std::ranges::any_of(oracle_.hosts, &Host::left_behind) && !standstill.can_elect()) {
        return State::needs_all_hosts;
    }
    if (standstill.excuse_deadlocks() || (why->id == "G4" && groups_.excuse_long_commits())) {
        restart_deadline();
        return State::waiting;
    }
    why->event = oracle_.scheduler.events();
    why->at = now;
    if (why->exhibit.rows.empty()) {
        why->exhibit = oracle_.replica_table(why->partition);
    }
    oracle_.trace.line([&] { return fmt::format("-- stuck: {} {}", why->id, why->text); });
    stuck_ = std::move(why);
    return State::over;
}

void Settlement::conclude() {
    Time const now = oracle_.now();
    for (const Host& host : oracle_.hosts) {
        broker::Instant const clock = host.clock.at(now);
        for (const PartitionModel& model : oracle_.model().partitions) {
            const broker::Replica* const replica = host.serving(model.id);
            if (replica != nullptr && oracle_.life(model.id).exists) {
                bool const is_excused = stuck_ || !host.runs_freely(now) || host.left_behind ||
                                        standstill.is_excused(model.id);
                oracle_.publish(
                    ReplicaSettled{{{host.number, model, clock.monotonic}, *host.node(), *replica},
                                   is_excused ? std::nullopt : std::optional{clock.wall}});
            }
        }
    }
    for (const Host& host : oracle_.hosts) {
        if (oracle_.enabled() && !stuck_ && host.runs_freely(now) &&
            !host.disk->faults().damage.any()) {
            oracle_.check_leaks(host);
        }
    }
}

Settlement::Unmet Settlement::of_any_partition(Unmet (Settlement::*condition)(PartitionId)) {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (Unmet why = counts(info.id) ? (this->*condition)(info.id) : std::nullopt) {
            return why;
        }
    }
    return std::nullopt;
}

Settlement::Unmet Settlement::unsettled() {
    standstill.update();
    return half_created()
        .or_else([this] { return of_any_partition(&Settlement::leaderless); })
        .or_else([this] { return unanswered_producer(); })
        .or_else([this] { return half_deleted(); })
        .or_else([this] { return unacknowledged_message(); })
        .or_else([this] { return stalled_group(); })
        .or_else([this] {
            // The replicas of the offsets become equal only once the members stop committing.
            progress_.on_clients_done();
            oracle_.violations().checked(Rule::l3);
            return of_any_partition(&Settlement::differing_replicas);
        })
        .or_else([this] { return starved_consumer(); });
}

Settlement::Unmet Settlement::half_created() {
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        const PartitionLife& life = oracle_.life(info.id);
        if (!life.exists && !life.is_deleted && oracle_.is_begun(info) &&
            standstill.excuse_for(info.id).empty()) {
            return unmet("L1", info.id, "{} is not created yet", oracle_.name_of(info.id));
        }
    }
    return std::nullopt;
}

Settlement::Unmet Settlement::leaderless(PartitionId partition) {
    oracle_.violations().checked(Rule::l1);
    const Host* const leader = oracle_.leader_of(partition);
    return leader != nullptr && !leader->left_behind &&
                   leader->replica(partition)->watermark_known()
               ? std::nullopt
               : unmet("L1", partition, "{} has no leader that committed in its own term",
                       oracle_.name_of(partition));
}

Settlement::Unmet Settlement::unanswered_producer() {
    oracle_.violations().checked(Rule::l4);
    const std::vector<Producer*>& producers = clients_.producers();
    // In an excused partition, a producer would only wait for its own delivery timeout.
    auto const waiting = std::ranges::find_if(producers, [this](const Producer* producer) {
        return producer->has_messages_for(
            [this](std::uint32_t id) { return !standstill.is_excused(PartitionId{id}); });
    });
    return waiting == producers.end()
               ? std::nullopt
               : unmet("L4", std::nullopt, "producer p{} still has unanswered messages",
                       waiting - producers.begin() + 1);
}

Settlement::Unmet Settlement::half_deleted() {
    std::vector<PartitionId> deleted;
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (oracle_.life(info.id).is_to_be_deleted() && standstill.excuse_for(info.id).empty()) {
            if (!oracle_.life(info.id).is_deleted) {
                return unmet("L3", info.id, "{} is not deleted yet", oracle_.name_of(info.id));
            }
            deleted.push_back(info.id);
        }
    }
    // A disk that silently reverted may have brought the files back.
    if (deleted.empty() || oracle_.losses().silently_exceeded()) {
        return std::nullopt;
    }
    for (const Host& host : oracle_.hosts) {
        for (const auto& [name, inode] : host.disk->files().names()) {
            std::optional<PartitionId> const owner = partition_of_file(name);
            if (host.is_healed() && owner && std::ranges::contains(deleted, *owner) &&
                name != broker::deletion_mark_name(*owner)) {
                return unmet("L3", owner, "n{} still has {} of {}, which was deleted", host.number,
                             name, oracle_.name_of(*owner));
            }
        }
    }
    return std::nullopt;
}

/// Sends one fresh message to each partition, and is unmet while any is unacknowledged.
Settlement::Unmet Settlement::unacknowledged_message() {
    Producer& producer = clients_.settle_producer();
    message_sent_.resize(oracle_.topics.partitions().size());
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        std::vector<bool>::reference sent = message_sent_[info.id.value()];
        if (takes_messages(info.id) && !sent) {
            sent = true;
            producer.produce(info.id.value());
        }
        // The excuse may have appeared after the message was sent.
        if (standstill.is_excused(info.id)) {
            sent = false;
            producer.give_up(info.id.value());
        }
    }
    oracle_.violations().checked(Rule::l2);
    return producer.idle()
               ? std::nullopt
               : unmet("L2", std::nullopt, "a fresh acks=all message was not acknowledged");
}

Settlement::Unmet Settlement::stalled_group() {
    const MemberSet* const members = clients_.members();
    if (members == nullptr || !counts(PartitionId{members->offsets_partition()})) {
        return std::nullopt;
    }
    PartitionOffsets ends;
    for (std::uint32_t const partition :
         partitions_of(subscribed_topics(oracle_.topics), oracle_.topics)) {
        if (counts(PartitionId{partition})) {
            ends[partition] = leading(PartitionId{partition}).high_watermark().value();
        }
    }
    std::optional<std::string> why = groups_.check(ends, oracle_.violations());
    deadline_ = std::max(deadline_, groups_.deadline());
    return why ? Unmet{Stuck{"G4", std::move(*why)}} : std::nullopt;
}

Settlement::Unmet Settlement::differing_replicas(PartitionId id) {
    const PartitionModel& model = oracle_.model()[id];
    const Host& leader = *oracle_.leader_of(id);
    const broker::Replica& first = *leader.replica(id);
    LogIndex const end = first.raft().log().last_index();
    // Not Configuration::members(), so that a bug there cannot hide from this check.
    const Configuration& members = first.raft().configuration();
    for (const auto* const list : {&members.voters, &members.outgoing, &members.learners}) {
        for (const broker::Member& member : *list) {
            const Host& host = oracle_.host_of(member);
            if (host.state == HostState::refuses || host.left_behind) {
                continue;  // it cannot catch up: its disk is damaged, or it was not healed
            }
            if (!host.is(member)) {
                return unmet("L3", id, "n{} has a new disk, but {} still lists its old disk",
                             host.number, model.name);
            }
            const broker::Replica* const other = host.serving(id);
            if (other == nullptr) {
                return unmet("L3", id, "n{} does not serve {}", host.number, model.name);
            }
            if (are_equal(*other, first, model) &&
                (!oracle_.enabled() ||
                 model.log_of(host.number).agrees(model.log_of(leader.number), end))) {
                continue;
            }
            if (other == &first) {
                return unmet("L3", id, "n{} leads {} with a log to {}, committed to {}",
                             host.number, model.name, end, first.raft().commit());
            }
            return unmet("L3", id,
                         "n{} and n{} differ on {}: ends {} and {}, commits {} and {}, records "
                         "from {} and {}{}",
                         leader.number, host.number, model.name, end,
                         other->raft().log().last_index(), first.raft().commit(),
                         other->raft().commit(), first.records().log_start(),
                         other->records().log_start(),
                         is_late() && other->records().producers() != first.records().producers()
                             ? ", not the same producers"
                             : "");
        }
    }
    const auto& joining = std::get<broker::raft::Leader>(first.raft().role()).joining();
    auto const can_catch_up = [&](const broker::Member& voter) {
        return oracle_.host_of(voter).is_healed() && oracle_.host_of(voter).is(voter);
    };
    return joining && std::ranges::all_of(joining->target.voters, can_catch_up)
               ? unmet("L3", id,
                       "n{} has accepted a change of the members of {}, and does not make it",
                       leader.number, model.name)
               : std::nullopt;
}

Settlement::Unmet Settlement::starved_consumer() {
    if (oracle_.config.reader_stops_at) {
        return std::nullopt;
    }
    constexpr std::int64_t not_asked = -1;
    constexpr std::int64_t fed = INT64_MAX;
    const std::vector<Reader*>& consumers = clients_.consumers();
    first_moves_.resize(consumers.size(),
                        std::vector<std::int64_t>(oracle_.topics.partitions().size(), not_asked));
    // Visit all consumers in every call, so that their waits overlap.
    Unmet first;
    for (std::size_t i = 0; i < consumers.size(); ++i) {
        for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
            std::int64_t& before = first_moves_[i][info.id.value()];
            if (before == fed || !takes_messages(info.id)) {
                continue;
            }
            const broker::Replica& leader = leading(info.id);
            // A consumer that rewinds to offset 0 can only receive records from the log start on.
            std::int64_t const position = std::max(consumers[i]->position(info.id.value()),
                                                   leader.records().log_start().value());
            std::int64_t const moves = consumers[i]->moves(info.id.value());
            before = before == not_asked ? moves : before;
            if (moves != before || position >= leader.high_watermark().value()) {
                before = fed;
            } else if (!first) {
                first = unmet("L2", info.id,
                              "consumer c{} receives nothing of {} from offset {} on, though "
                              "records up to {} are committed",
                              i + 1, oracle_.name_of(info.id), position, leader.high_watermark());
            }
        }
    }
    return first;
}

// A client may ask any broker, also one without a replica, and tools wait until all replicas are in
// sync and no reassignment is listed. Simulated clients try other brokers, so no other rule
// notices. Requires that all replicas have caught up with the leader.
Settlement::Unmet Settlement::wrong_metadata(PartitionId partition) {
    const Hosts& hosts = oracle_.hosts;
    const std::string& name = oracle_.name_of(partition);
    broker::Node::Placement truth;
    truth.leader = oracle_.leader_of(partition)->member().id;
    truth.voters = broker::raft::ids_of(leading(partition).raft().configuration().voters);
    std::ranges::copy_if(truth.voters, std::back_inserter(truth.in_sync),
                         [&](broker::BrokerId id) { return hosts[id.value() - 1].is_healed(); });
    for (const Host& host : hosts) {
        if (!host.is_healed()) {
            continue;
        }
        broker::Node::Placement const told =
            host.node()->placement_of(partition, host.at(oracle_.now()).now);
        if (std::string const mistake = mistake_in(told, truth, hosts); !mistake.empty()) {
            return Stuck{
                .id = "L3",
                .text = fmt::format("in the metadata of {}, n{} {}", name, host.number, mistake),
                .partition = partition,
                .exhibit = {reports::Exhibit::Kind::answer,
                            fmt::format("n{} keeps answering", host.number),
                            {},
                            {{"request", name + ", metadata"},
                             {"answer", placement_text(told)},
                             {"truth", placement_text(truth)}}}};
        }
    }
    return std::nullopt;
}

}  // namespace brokersim
