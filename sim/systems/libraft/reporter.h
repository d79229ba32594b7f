// Reporter: derives the facts and the state of a node from the public fields of its `struct raft`.
#pragma once

#include "sim/systems/libraft/store.h"

namespace libraft {

class Reporter {
public:
    Reporter(sys::Facts& facts, raft& state, const Store& store)
        : facts_{facts}, raft_{state}, store_{store} {}

    /// Reports what has changed. Call it whenever libraft returns.
    void report() {
        if (raft_.state != RAFT_LEADER) {
            facts_.follows(raft_.current_term);
        }
        report_log();
        report_members();
        if (raft_.state == RAFT_LEADER) {
            facts_.leads(raft_.current_term);
        }
        if (std::exchange(committed_, raft_.commit_index) != raft_.commit_index) {
            facts_.committed(committed_);
        }
        if (std::exchange(applied_, raft_.last_applied) != raft_.last_applied) {
            facts_.applied(applied_);
        }
    }

private:
    /// Requires that the log in memory has the entry.
    [[nodiscard]] const raft_entry& entry(raft_index index) const {
        const raft_log& log = raft_.log;
        return log.entries[(log.front + index - log.offset - 1) % log.size];
    }

    /// Asks the store, because libraft's own last_stored is among the things to be checked.
    [[nodiscard]] bool is_stored(raft_index index) const {
        if (index <= snapshot_) {
            return index <= store_.snapshot_index;
        }
        std::span const stored = store_.entries;
        return index >= store_.first_index && index < stored.size() &&
               stored[index].term == entry(index).term &&
               bytes_of(stored[index].buf) == bytes_of(entry(index).buf);
    }

    void report_log() {
        if (auto const [index, term] = raft_.log.snapshot; index > snapshot_) {
            facts_.snapshot(snapshot_ = index, term);
            if (index >= terms_.size() || terms_[index] != term) {
                terms_.resize(index + 1);
                stored_ = 0;
            }
        }
        raft_index const last = std::max(raft_last_index(&raft_), snapshot_);
        raft_index kept = std::min<raft_index>(terms_.size() - 1, last);
        while (kept > snapshot_ && terms_[kept] != entry(kept).term) {
            --kept;
        }
        if (kept + 1 < terms_.size()) {
            facts_.truncated(kept + 1);
            terms_.resize(kept + 1);
            stored_ = std::min(stored_, kept);
        }
        while (terms_.size() <= last) {
            const raft_entry& added = entry(terms_.size());
            facts_.appended(terms_.size(), added.term,
                            added.type == RAFT_BARRIER ? "" : bytes_of(added.buf));
            terms_.push_back(added.term);
        }
        raft_index stored = stored_;
        while (stored < last && is_stored(stored + 1) && !store_.is_removing()) {
            ++stored;
        }
        if (stored > stored_ && stored >= snapshot_) {
            facts_.stored(stored_ = stored);
        }
    }

    void report_members() {
        // libraft changes its servers in place only for a new entry, and the heap reuses no block.
        std::span const servers{raft_.configuration.servers, raft_.configuration.n};
        std::pair const version{servers.data(), raft_.configuration_uncommitted_index};
        if (std::exchange(members_, version) == version) {
            return;
        }
        sys::Members members;
        for (const raft_server& server : servers) {
            if (server.role != RAFT_SPARE) {  // a spare gets no entries
                (server.role == RAFT_VOTER ? members.voters : members.learners)
                    .push_back(static_cast<sys::NodeId>(server.id));
            }
        }
        facts_.members(members);
    }

    sys::Facts& facts_;
    raft& raft_;
    const Store& store_;
    // What was reported.
    raft_index snapshot_ = 0;
    std::vector<raft_term> terms_ = {0};  // by index, up to the end of the log
    raft_index stored_ = 0;
    raft_index committed_ = 0;
    raft_index applied_ = 0;
    std::pair<raft_server*, raft_index> members_;
};

inline void show(const raft& node, const Store& store, sys::StateView& view) {
    view.add("state", std::array{"unavailable", "follower", "candidate", "leader"}.at(node.state));
    view.add("voted_for", node.voted_for);
    view.add("last_stored", node.last_stored);
    view.add("log.offset", node.log.offset);
    view.add("configuration_index", node.configuration_index);
    view.add("configuration_uncommitted_index", node.configuration_uncommitted_index);
    view.add("election_timer_start", node.election_timer_start);
    view.add("transfer.id", node.transfer == nullptr ? 0 : node.transfer->id);
    view.add("snapshot.pending.index",
             node.snapshot.pending.term > 0 ? node.snapshot.pending.index : 0);
    view.add("snapshot.put.is_open", node.snapshot.put.data != nullptr);
    view.add("store.term", store.term);
    view.add("store.vote", store.vote);
    view.add("store.snapshot_index", store.snapshot_index);
    view.add("store.first_index", store.first_index);
    view.add("store.last_index", store.entries.size() - 1);
    if (node.state == RAFT_FOLLOWER) {
        view.add("current_leader", node.follower_state.current_leader.id);
    } else if (node.state == RAFT_CANDIDATE) {
        view.add("in_pre_vote", node.candidate_state.in_pre_vote);
    } else if (node.state == RAFT_LEADER) {
        view.add("change.is_open", node.leader_state.change != nullptr);
        view.add("promotee_id", node.leader_state.promotee_id);
        for (unsigned i = 0; i < node.configuration.n; ++i) {
            const raft_progress& peer = node.leader_state.progress[i];
            std::string const of = std::format("progress.n{}.", node.configuration.servers[i].id);
            view.add(of + "state", std::array{"probe", "pipeline", "snapshot"}.at(peer.state));
            view.add(of + "match_index", peer.match_index);
            view.add(of + "next_index", peer.next_index);
            view.add(of + "snapshot_index", peer.snapshot_index);
            view.add(of + "recent_recv", peer.recent_recv);
        }
    }
}

}  // namespace libraft
