// Compares the state of libraft with what was reported before.
#include "systems/libraft/reporter.h"

#include <algorithm>
#include <utility>

namespace libraft {

raft_index Reporter::last_index() const {
    return raft_last_index(const_cast<raft*>(&raft_));
}

const raft_entry& Reporter::entry(raft_index index) const {
    const raft_log& log = raft_.log;
    return log.entries[(log.front + index - log.offset - 1) % log.size];
}

/// Asks the store, because libraft's own last_stored is among the things to be checked.
bool Reporter::is_stored(raft_index index) const {
    if (index <= snapshot_) {
        return index <= store_.snapshot_index;
    }
    if (index < store_.first_index || index - store_.first_index >= store_.entries.size()) {
        return false;
    }
    const Store::Entry& stored = store_.entries[index - store_.first_index];
    return stored.term == entry(index).term && stored.data == bytes_of(entry(index).buf);
}

void Reporter::report_log() {
    if (auto const [index, term] = raft_.log.snapshot; index > snapshot_) {
        facts_.snapshot(index, term);
        if (index >= terms_.size() || terms_[index] != term) {
            terms_.resize(index + 1);
            stored_ = 0;
        }
        snapshot_ = index;
    }
    raft_index const last = std::max(last_index(), snapshot_);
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
    while (stored < last && !store_.is_removing() && is_stored(stored + 1)) {
        ++stored;
    }
    if (stored > stored_ && stored >= snapshot_) {
        facts_.stored(stored_ = stored);
    }
}

void Reporter::report_members() {
    std::span const servers{raft_.configuration.servers, raft_.configuration.n};
    std::uint64_t roles = 0;
    for (const raft_server& server : servers) {
        roles |= static_cast<std::uint64_t>(server.role + 1) << (2 * server.id);
    }
    if (std::exchange(roles_, roles) == roles) {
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

void Reporter::report() {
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

}  // namespace libraft
