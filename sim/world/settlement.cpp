// Each condition of a settled cluster, in the order in which they are reported.
#include "sim/world/settlement.h"

#include "broker_core/broker/tombstone.h"
#include "sim/world/client_set.h"
#include "sim/world/cluster.h"
#include "sim/world/healed_core.h"
#include "sim/world/metadata_rule.h"
#include "sim/world/processes.h"
#include "sim/world/replica_table.h"
#include "sim/world/settle_budget.h"
#include "sim/world/standstill.h"
#include "sim/world/topic_lives.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

/// Lists all members without Configuration::members(), so that a bug there cannot hide from this
/// check.
std::vector<broker::Member> members_of(const broker::raft::Configuration& configuration) {
    std::vector<broker::Member> all = configuration.voters;
    all.insert(all.end(), configuration.outgoing.begin(), configuration.outgoing.end());
    all.insert(all.end(), configuration.learners.begin(), configuration.learners.end());
    return all;
}

/// Independent of broker::owner_of(), so that a bug there cannot hide from this check. File names
/// begin with "p" and the partition number.
std::optional<PartitionId> partition_of_file(std::string_view name) {
    std::uint32_t number = 0;
    bool const has_one =
        name.starts_with('p') &&
        std::from_chars(name.data() + 1, name.data() + name.size(), number).ec == std::errc{};
    return has_one ? std::optional{PartitionId{number}} : std::nullopt;
}

}  // namespace

Settlement::Settlement(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                       Processes& processes, ClientSet& clients, TopicLives& lives,
                       HealedCore& core, Standstill& standstill)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      processes_{processes},
      clients_{clients},
      lives_{lives},
      core_{core},
      standstill_{standstill},
      groups_{setting},
      progress_{setting, checks.truth(), cluster.hosts()} {}

Time Settlement::new_deadline() const {
    return setting_.now() +
           setting_.config.settle.value_or(settle_window(setting_, cluster_.hosts()));
}

void Settlement::begin() {
    deadline_ = new_deadline();
    if (MemberSet* const members = clients_.members()) {
        groups_.begin(*members);
    }
    setting_.trace.line([&] {
        return fmt::format("-- settle deadline: {} ms", deadline_.nanoseconds() / 1'000'000);
    });
}

bool Settlement::check() {
    if (core_.any_left_behind() && !core_.keeps_quorum()) {
        core_.heal_all();
        deadline_ = new_deadline();
    }
    lives_.repeat_requests();
    for (const Host& host : cluster_.hosts()) {
        if (host.state == HostState::down) {
            // A graceful stop was under way when the faults ended, or the broker had refused to
            // start.
            processes_.start(host.index());
        }
    }
    if (!settled_since_ && !setting_.config.settle && progress_.has_advanced()) {
        deadline_ = std::max(deadline_, new_deadline());
    }
    std::optional<Stuck> why = unsettled();
    Time const now = setting_.now();
    if (why) {
        settled_since_.reset();
    } else {
        settled_since_ = settled_since_.value_or(now);
        if (now - *settled_since_ < cluster_.largest_election_timeout() * 2) {
            return false;
        }
        why = misinformed_broker();
        if (!why) {
            return true;
        }
        if (!std::exchange(awaits_notices_, true)) {
            deadline_ = std::max(deadline_, new_deadline() + cluster_.largest_election_timeout() *
                                                                 notices_converge_in);
        }
    }
    if (now >= deadline_ && core_.any_left_behind() && !core_.can_elect()) {
        core_.heal_all();
        deadline_ = new_deadline();
    }
    if (now >= deadline_ && standstill_.excuse_deadlocks()) {
        deadline_ = new_deadline();
    }
    if (now >= deadline_ && why->id == "G4" && groups_.excuse_long_commits()) {
        deadline_ = new_deadline();
    }
    if (now >= deadline_) {
        stuck_ = why;
        stuck_->event = setting_.scheduler.events();
        stuck_->at = now;
        if (why->exhibit.rows.empty()) {
            stuck_->exhibit = replica_table(cluster_.hosts(), setting_.topics, why->partition);
        }
        setting_.trace.line([&] { return fmt::format("-- stuck: {} {}", why->id, why->text); });
        return true;
    }
    return false;
}

template <class Text>
Stuck Settlement::unmet(const char* id, std::optional<PartitionId> partition,
                        const Text& text) const {
    return Stuck{.id = id,
                 .text = setting_.now() >= deadline_ ? text() : std::string{},
                 .partition = partition};
}

bool Settlement::counts(PartitionId partition) const {
    return !standstill_.is_excused(partition) && lives_.exists(partition);
}

bool Settlement::takes_messages(PartitionId partition) const {
    return counts(partition) && partition.value() != setting_.config.offsets_partition;
}

std::optional<Stuck> Settlement::unsettled() {
    standstill_.update();
    if (std::optional<Stuck> half = half_created()) {
        return half;
    }
    if (std::optional<Stuck> without = leaderless()) {
        return without;
    }
    if (std::optional<Stuck> unanswered = unanswered_producer()) {
        return unanswered;
    }
    if (std::optional<Stuck> half = half_deleted()) {
        return half;
    }
    if (std::optional<Stuck> refused = unacknowledged_message()) {
        return refused;
    }
    // The replicas of the offsets become equal only once the members stop committing.
    if (std::optional<Stuck> stalled = stalled_group()) {
        return stalled;
    }
    progress_.on_clients_done();
    if (std::optional<Stuck> differ = differing_replicas()) {
        return differ;
    }
    return starved_consumer();
}

std::optional<Stuck> Settlement::stalled_group() {
    const MemberSet* const members = clients_.members();
    if (members == nullptr || !counts(PartitionId{members->offsets_partition()})) {
        return std::nullopt;
    }
    PartitionOffsets ends;
    for (std::uint32_t const partition :
         partitions_of(subscribed_topics(setting_.topics), setting_.topics)) {
        if (counts(PartitionId{partition})) {
            const Host& leader = cluster_[*cluster_.leader_of(partition)];
            ends[partition] = leader.replica(PartitionId{partition})->high_watermark().value();
        }
    }
    std::optional<std::string> why = groups_.check(ends, checks_.violations());
    deadline_ = std::max(deadline_, groups_.deadline());
    return why ? std::optional{Stuck{"G4", std::move(*why)}} : std::nullopt;
}

std::optional<Stuck> Settlement::half_created() const {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (!lives_.exists(info.id) && !lives_.was_deleted(info.id) && lives_.is_begun(info) &&
            standstill_.excuse_for(info.id).empty()) {
            return unmet("L1", info.id, [&] {
                return fmt::format("{} is not created yet", setting_.topics.label(info.id));
            });
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::leaderless() const {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (!counts(info.id)) {
            continue;
        }
        std::optional<std::uint32_t> const leader = cluster_.leader_of(info.id.value());
        checks_.violations().checked(Rule::l1);
        if (!leader || cluster_[*leader].left_behind ||
            !cluster_[*leader].replica(info.id)->watermark_known()) {
            return unmet("L1", info.id, [&] {
                return fmt::format("{} has no leader that committed in its own term",
                                   setting_.topics.label(info.id));
            });
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::unanswered_producer() const {
    checks_.violations().checked(Rule::l4);
    const std::vector<Producer*>& producers = clients_.producers();
    for (std::size_t i = 0; i < producers.size(); ++i) {
        if (!producers[i]->idle()) {
            return unmet("L4", std::nullopt, [&] {
                return fmt::format("producer p{} still has unanswered messages", i + 1);
            });
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::half_deleted() const {
    std::vector<bool> is_to_go(setting_.topics.partitions().size());
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        is_to_go[info.id.value()] =
            lives_.is_to_be_deleted(info.id) && standstill_.excuse_for(info.id).empty();
        if (is_to_go[info.id.value()] && !lives_.was_deleted(info.id)) {
            return unmet("L3", info.id, [&] {
                return fmt::format("{} is not deleted yet", setting_.topics.label(info.id));
            });
        }
    }
    if (std::find(is_to_go.begin(), is_to_go.end(), true) == is_to_go.end() ||
        standstill_.may_have_restored_files()) {
        return std::nullopt;
    }
    for (const Host& host : cluster_.hosts()) {
        if (!host.up() || host.left_behind) {
            continue;
        }
        for (const auto& [name, inode] : host.disk->files().names()) {
            std::optional<PartitionId> const owner = partition_of_file(name);
            if (owner && is_to_go[owner->value()] && name != broker::deletion_mark_name(*owner)) {
                return unmet("L3", owner, [&] {
                    return fmt::format("n{} still has {} of {}, which was deleted", host.number,
                                       name, setting_.topics.label(*owner));
                });
            }
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::unacknowledged_message() {
    Producer& producer = clients_.settle_producer();
    message_sent_.resize(setting_.topics.partitions().size());
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        std::vector<bool>::reference sent = message_sent_[info.id.value()];
        if (takes_messages(info.id) && !sent) {
            sent = true;
            producer.produce(info.id.value());
        }
        // Give up the test message of a partition that is excused from making progress. The excuse
        // may have appeared after the message was sent.
        if (standstill_.is_excused(info.id)) {
            sent = false;
            producer.give_up(info.id.value());
        }
    }
    checks_.violations().checked(Rule::l2);
    return producer.idle()
               ? std::nullopt
               : std::optional{Stuck{"L2", "a fresh acks=all message was not acknowledged"}};
}

std::optional<Stuck> Settlement::differing_replicas() const {
    checks_.violations().checked(Rule::l3);
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (!counts(info.id)) {
            continue;
        }
        if (std::optional<Stuck> differ = differing_replicas(info)) {
            return differ;
        }
        if (std::optional<Stuck> waiting = waiting_change(info.id)) {
            return waiting;
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::waiting_change(PartitionId partition) const {
    const Host& leader = cluster_[*cluster_.leader_of(partition.value())];
    const auto& joining =
        std::get<broker::raft::Leader>(leader.replica(partition)->raft().role()).joining();
    auto const can_catch_up = [&](const broker::Member& voter) {
        const Host& host = cluster_[voter.id.value() - 1];
        return host.up() && !host.left_behind && host.disk_uuid == voter.disk;
    };
    if (!joining || !std::ranges::all_of(joining->target.voters, can_catch_up)) {
        return std::nullopt;
    }
    return unmet("L3", partition, [&] {
        return fmt::format("n{} has accepted a change of the members of {}, and does not make it",
                           leader.number, setting_.topics.label(partition));
    });
}

std::optional<Stuck> Settlement::differing_replicas(const broker::PartitionInfo& info) const {
    std::uint32_t const leader = *cluster_.leader_of(info.id.value());
    const broker::Replica& leading = *cluster_[leader].replica(info.id);
    for (const broker::Member& member : members_of(leading.raft().configuration())) {
        const Host& host = cluster_[member.id.value() - 1];
        if (host.state == HostState::refuses || host.left_behind) {
            continue;  // it cannot catch up: its disk is damaged, or it was not healed
        }
        if (host.disk_uuid != member.disk) {
            return unmet("L3", info.id, [&] {
                return fmt::format("n{} has a new disk, but {} still lists its old disk",
                                   host.number, setting_.topics.label(info.id));
            });
        }
        const broker::Replica* const replica = host.serving(info.id);
        if (replica == nullptr) {
            return unmet("L3", info.id, [&] {
                return fmt::format("n{} does not serve {}", host.number,
                                   setting_.topics.label(info.id));
            });
        }
        if (!are_equal(leader + 1, leading, host.number, *replica)) {
            return unmet("L3", info.id, [&] {
                if (replica == &leading) {
                    return fmt::format("n{} leads {} with a log to {}, committed to {}",
                                       host.number, setting_.topics.label(info.id),
                                       leading.raft().log().last_index().value(),
                                       leading.raft().commit().value());
                }
                return fmt::format(
                    "n{} and n{} differ on {}: ends {} and {}, commits {} and {}, "
                    "records from {} and {}{}",
                    leader + 1, host.number, setting_.topics.label(info.id),
                    leading.raft().log().last_index().value(),
                    replica->raft().log().last_index().value(), leading.raft().commit().value(),
                    replica->raft().commit().value(), leading.records().log_start().value(),
                    replica->records().log_start().value(),
                    replica->records().producers() == leading.records().producers()
                        ? ""
                        : ", not the same producers");
            });
        }
    }
    return std::nullopt;
}

/// Whether both replicas have the same log start offset. After a legal loss they may differ: one
/// may lack the entry that moved the start, while the other has already compacted those records
/// away.
bool Settlement::log_starts_agree(const broker::Replica& one, const broker::Replica& other) const {
    if (one.records().log_start() == other.records().log_start()) {
        return true;
    }
    const broker::Replica& later =
        one.records().log_start() > other.records().log_start() ? one : other;
    return checks_.model()[one.partition()].has_lost_entries() &&
           later.records().log_start() == later.offsets().end_of(later.raft().log().start());
}

bool Settlement::are_equal(std::uint32_t leader, const broker::Replica& leading, std::uint32_t node,
                           const broker::Replica& replica) const {
    LogIndex const end = leading.raft().log().last_index();
    bool const same = replica.raft().log().last_index() == end && replica.raft().commit() == end &&
                      replica.records().producers() == leading.records().producers() &&
                      log_starts_agree(replica, leading) &&
                      replica.raft().ballot().hard_state().floor == broker::Term{} &&
                      replica.raft().configuration() == leading.raft().configuration();
    const PartitionModel& model = checks_.model()[leading.partition()];
    return same && (!checks_.enabled() || model.log_of(node).agrees(model.log_of(leader), end));
}

std::optional<Stuck> Settlement::misinformed_broker() const {
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (!counts(info.id)) {
            continue;
        }
        const Host& leader = cluster_[*cluster_.leader_of(info.id.value())];
        if (std::optional<Stuck> wrong = wrong_metadata(cluster_.hosts(), leader, info.id,
                                                        setting_.topics, setting_.now())) {
            return wrong;
        }
    }
    return std::nullopt;
}

std::optional<Stuck> Settlement::starved_consumer() {
    if (setting_.config.reader_stops_at) {
        return std::nullopt;
    }
    constexpr std::int64_t not_asked = -1;
    constexpr std::int64_t fed = INT64_MAX;
    const std::vector<Reader*>& consumers = clients_.consumers();
    first_moves_.resize(consumers.size(),
                        std::vector<std::int64_t>(setting_.topics.partitions().size(), not_asked));
    // Visit all consumers in every call, so that their waits overlap.
    std::optional<Stuck> first;
    for (std::size_t i = 0; i < consumers.size(); ++i) {
        for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
            std::int64_t& before = first_moves_[i][info.id.value()];
            if (before == fed || !takes_messages(info.id)) {
                continue;
            }
            const broker::Replica& leader =
                *cluster_[*cluster_.leader_of(info.id.value())].replica(info.id);
            // A consumer that rewinds to offset 0 can only receive records from the log start on.
            std::int64_t const position = std::max(consumers[i]->position(info.id.value()),
                                                   leader.records().log_start().value());
            std::int64_t const end = leader.high_watermark().value();
            std::int64_t const moves = consumers[i]->moves(info.id.value());
            before = before == not_asked ? moves : before;
            if (moves != before || position >= end) {
                before = fed;
            } else if (!first) {
                first = unmet("L2", info.id, [&] {
                    return fmt::format(
                        "consumer c{} receives nothing of {} from offset {} "
                        "on, though records up to {} are committed",
                        i + 1, setting_.topics.label(info.id), position, end);
                });
            }
        }
    }
    return first;
}

}  // namespace brokersim
