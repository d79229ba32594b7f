// Follows leaders and responses, and answers questions about the replicas of a partition.
#include "sim/oracle/oracle.h"

#include "sim/oracle/post_mortem/wrong_answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace brokersim {

Oracle::Oracle(const Setting& setting, Hosts& machines, bool checks_invariants)
    : Setting{setting},
      hosts{machines},
      enabled_{checks_invariants},
      model_{topics, config.tuning},
      evidence_{topics,
                config.tuning,
                model_,
                violations_,
                &network,
                &recorder.times(),
                std::ranges::any_of(config.plan, sends_requests) ? &recorder.calls() : nullptr,
                config.offsets_partition ? std::optional{PartitionId{*config.offsets_partition}}
                                         : std::nullopt,
                &trace},
      stream_{evidence_, model_},
      records_{config, model_, recorder} {
    for (const broker::PartitionInfo& info : topics.partitions()) {
        lives_.emplace_back().exists = !topics.topic_of(info.id).created_later;
    }
    violations_.examine_with([this] {
        Mechanisms found;
        for (const Host& host : hosts) {
            found = found | differences(model_, host.scene());
        }
        return found;
    });
}

bool Oracle::on_facts(const Host& host, const broker::Event& cause) {
    using enum broker::FactKind;
    for (const broker::Fact& fact : host.node()->facts()) {
        PartitionLife& past = life(fact.partition);
        if (fact.kind == appended) {
            const broker::Replica* const replica = host.serving(fact.partition);
            if (replica != nullptr && fact.index <= replica->raft().log().start()) {
                return require(violations_, "R25.compacted", false, host.number,
                               "compacted entry {} of {} in the step that appended it, before any "
                               "write could complete",
                               fact.index, name_of(fact.partition));
            }
        } else if (fact.kind == committed) {
            const broker::Replica* const replica = host.node()->replica(fact.partition);
            if (replica != nullptr && replica->raft().is_leader()) {
                const auto* const from = std::get_if<broker::DatagramReceived>(&cause);
                past.tiebreaker = (from == nullptr ? host.number : from->from.value()) - 1;
            }
        } else if (fact.kind == became_leader) {
            past.may_lead |= 1U << host.index();
            past.highest_term = std::max(past.highest_term, fact.term);
            if (past.last_leader != host.index()) {
                past.former_leader = std::exchange(past.last_leader, host.index());
            }
        } else if (fact.kind == stepped_down) {
            past.may_lead &= ~(1U << host.index());
        }
    }
    return true;
}

Oracle::Answer Oracle::on_response(Host& host, std::uint32_t connection, RequestTag& tag,
                                   ByteSpan payload) {
    if (!enabled_) {
        return {};
    }
    const broker::Node& node = *host.node();
    std::size_t const violated = violations_.list().size();
    const DecodedResponse& response = stream_.on_response(host.number, node, tag, payload);
    violations_.add_exhibits(violated, [&](const Violation& violation) {
        return exhibit_of(evidence_,
                          {host.number, tag, payload, violation.text, node, host.at(now()).now});
    });
    if (tag.kind == RequestKind::admin) {
        check_move_stored(host, tag, payload);
    }
    for (RequestTag& part : tag.further) {
        part.answer_epoch = term_at(node, PartitionId{part.partition});
    }
    // The final read stops at end offsets that were sampled earlier. After a higher watermark in
    // the history, it would look as if the watermark had gone back.
    for (auto promise = response.promises.rbegin();
         phase != Phase::drain && promise != response.promises.rend(); ++promise) {
        records_.on_promise(violations_.now(), host.number, *promise);
    }
    if (response.has_records) {
        require(violations_, "L8.room", --host.network.memory_of(connection).claims >= 0,
                host.number, "answered fetch {} with records for which it was granted no memory",
                tag.correlation_id);
    }
    return {term_at(node, PartitionId{tag.partition}), response.stored};
}

void Oracle::on_down(std::uint32_t node) {
    for (PartitionLife& past : lives_) {
        past.may_lead &= ~(1U << (node - 1));
    }
    if (enabled_) {
        stream_.on_down(node);
    }
}

bool Oracle::is_begun(const broker::PartitionInfo& info) const {
    return std::ranges::any_of(topics.partitions(), [&](const broker::PartitionInfo& other) {
        auto const holds = [&](const Host& host) { return host.replica(other.id) != nullptr; };
        return other.topic == info.topic &&
               (life(other.id).exists || std::ranges::any_of(hosts, holds));
    });
}

const Host* Oracle::leader_of(PartitionId partition) const {
    const Host* leader = nullptr;
    Term term;
    for (std::uint32_t left = life(partition).may_lead; left != 0; left &= left - 1) {
        const Host& host = hosts[static_cast<std::size_t>(std::countr_zero(left))];
        const broker::Replica* const replica = host.replica(partition);
        if (replica != nullptr && replica->leads() && replica->raft().term() > term) {
            term = replica->raft().term();
            leader = &host;
        }
    }
    return leader;
}

const broker::raft::Raft* Oracle::furthest_replica(PartitionId partition,
                                                   std::uint32_t among) const {
    const broker::raft::Raft* newest = nullptr;
    for (const Host& host : hosts) {
        const broker::Replica* const replica = host.serving(partition);
        if (replica != nullptr && ((among >> host.index()) & 1U) != 0 &&
            (newest == nullptr || log_rank(*newest) < log_rank(replica->raft()))) {
            newest = &replica->raft();
        }
    }
    return newest;
}

std::vector<const Configuration*> Oracle::configurations_of(PartitionId partition,
                                                            bool former) const {
    const InfoLog& committed = model_[partition].committed;
    std::vector<const Configuration*> all;
    (void)committed.any_members_since(former ? LogIndex{} : committed.last_index(),
                                      [&](const Configuration& configuration) {
                                          all.push_back(&configuration);
                                          return false;
                                      });
    const broker::raft::Raft* const newest = furthest_replica(partition);
    if (newest != nullptr && newest->configuration() != *all.back()) {
        all.push_back(&newest->configuration());
    }
    return all;
}

bool Oracle::withholds_vote(const Host& host) const {
    return std::ranges::any_of(topics.partitions(), [&](const broker::PartitionInfo& info) {
        return withholds_vote(host, info.id);
    });
}

bool Oracle::is_healthy(const Host& host) const {
    // A healthy host needs disk space for a further segment in each of its logs.
    std::uint64_t const wanted = topics.partitions().size() * config.tuning.wal.segment_bytes * 2;
    return host.is_free_of_faults(now()) && has_room(*host.disk, wanted) && !withholds_vote(host);
}

reports::Exhibit Oracle::replica_table(std::optional<PartitionId> partition) const {
    auto const names = [this](std::string text, const std::vector<broker::Member>& members) {
        for (const broker::Member& one : members) {
            text += fmt::format("{}{}{}", &one == &members.front() ? "" : ", ", one.id,
                                host_of(one).is(one) ? "" : " (old disk)");
        }
        return members.empty() ? "" : text;
    };
    auto const row = [&](PartitionId id, const Host& host) -> std::vector<std::string> {
        std::string const node = fmt::format("n{}", host.number);
        if (host.serving(id) == nullptr) {
            return {name_of(id), node, host.up() ? "not serving" : "down", "", "", "", ""};
        }
        constexpr std::array roles = {"follower", "pre-candidate", "candidate", "leader"};
        const broker::raft::Raft& raft = host.serving(id)->raft();
        const Configuration& members = raft.configuration();
        bool const is_damaged = raft.ballot().hard_state().floor != Term{};
        return {name_of(id),
                node,
                fmt::format("{}{}{}", roles.at(raft.role().index()),
                            is_damaged ? ", may not vote (damaged log)" : "",
                            host.left_behind ? ", not healed" : ""),
                fmt::to_string(raft.term().value()),
                fmt::format("{} (term {})", raft.log().last_index(), raft.log().last_term()),
                fmt::to_string(raft.commit().value()),
                names("", members.voters) + names("; before: ", members.outgoing) +
                    names("; learners: ", members.learners)};
    };
    reports::Exhibit table{reports::Exhibit::Kind::replicas,
                           "Replicas at that moment",
                           {"partition", "broker", "role", "term", "log end", "commit", "voters"},
                           {}};
    constexpr std::size_t partitions_max = 4;
    std::size_t shown = 0;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        if (partition ? info.id != *partition
                      : furthest_replica(info.id) == nullptr || ++shown > partitions_max) {
            continue;
        }
        for (const Host& host : hosts) {
            if (!host.up() || host.replica(info.id) != nullptr) {
                table.rows.push_back(row(info.id, host));
            }
        }
    }
    return table;
}

}  // namespace brokersim
