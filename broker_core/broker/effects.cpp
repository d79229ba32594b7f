// Performs Raft's effects in one fixed order: hard state, truncation, entries, messages, commits.
#include "broker_core/base/check.h"
#include "broker_core/broker/full_disk.h"
#include "broker_core/broker/serving.h"

#include <algorithm>

namespace broker {

// "Disk before message", rule by rule, and the step below or the function that upholds it:
//
//   DA1  term and vote are durable before any message names them            1, 5
//   DA2  a follower confirms only durable entries that match its leader's   5; Raft::confirm
//   DA3  a vote request names the durable end of the log                    5; Raft::campaign
//   DA4  a leader sends before its own sync, and counts itself after it     5; maybe_commit()
//   DA5  a write at an index discards all entries from that index on        3 before 4
//   DA6  a snapshot is durable before the log that it replaces is removed   2; Wal::install
//   DA7  a completion proves nothing for another term, role or log          ReplicatedLog
//   DA8  messages wait for the hard state of their step                     5
//   DA9  a client receives the ack once its entry is stored here, too       6
//   DA10 after a failed write or sync no reply or message leaves            settle()
inline void Serving::perform(Time now) {
    raft::Ready& ready = raft_.ready();
    // 1. Term and vote are durable before any message of this step leaves (R16).
    if (ready.hard_state) {
        hard_state_number_ = wal_.store(*ready.hard_state);
    }
    // 2. A snapshot from the leader replaces the whole log, in memory and on disk.
    if (ready.install) {
        install();
    }
    // 3. A conflicting suffix is truncated, in memory and on disk, before new entries replace it.
    if (ready.truncate_from) {
        truncate(now, *ready.truncate_from);
    }
    // 4. New entries are appended to the log, each exactly once.
    if (ready.append_from) {
        append_from(now, *ready.append_from);
    }
    //    Old entries that a follower needs, and that only the disk holds whole, are read back.
    for (const raft::ReadBack& wanted : ready.wanted) {
        std::uint64_t const number =
            wal_.read(wanted.first, std::min(wanted.last, wal_.progress().stored()),
                      env_.tuning.raft.max_append_bytes);
        reading_back_.push_back(ReadingBack{number, wanted});
    }
    // 5. Each message waits in the log until the state it relies on is durable: the hard state of
    //    its step, and, for a message that vouches for entries, those entries. A leader's appends
    //    vouch for none.
    for (raft::SealedMessage& sealed : ready.messages) {
        BrokerId const peer = sealed.to;
        wal_.promise(
            wal::Requirement{sealed.durable_first, wal::Level::stored, hard_state_number_, true},
            std::move(sealed.message).map([&](raft::Message&& message) {
                if (message.kind == raft::MessageKind::append) {
                    message.short_of_space = must_free_space(raft_, wal_, env_.topic());
                }
                wal::Reply reply;
                reply.peer = peer;
                if (message.kind == raft::MessageKind::append_reply && !message.reject) {
                    reply.confirms = message.index;
                }
                raft::encode(reply.datagram, datagram_header_bytes, message, raft_.log(),
                             sealed.read_back);
                ByteWriter{reply.datagram.data()}.le(env_.identity.cluster.value(),
                                                     env_.partition.value());
                return reply;
            }));
    }
    // 6. Committed entries become visible. Their waiters are answered, again through the log.
    if (ready.became_leader || ready.stepped_down) {
        env_.report(ready.became_leader ? FactKind::became_leader : FactKind::stepped_down,
                    raft_.term(), LogIndex{});
        output_.watermark_moved = true;
        leadership_changed_at_ = now;
    }
    if (ready.commit) {
        env_.report(FactKind::committed, raft_.term(), *ready.commit);
        records_.commit(raft_, *ready.commit);
        output_.watermark_moved = true;
    }
    answer_committed();
    // 7. Requests that wait on a lost leadership end with unknown fate (KAFKA-13574).
    if (ready.stepped_down) {
        end_unknown();
        output_.stepped_down = true;
    }
    if (ready.transfer_failure != nullptr) {
        env_.facts.push_back(Fact{.kind = FactKind::transfer_failed,
                                  .partition = env_.partition,
                                  .term = raft_.term(),
                                  .reason = ready.transfer_failure});
    }
    if (ready.conflict) {
        env_.report(ready.conflict->has_same_term ? FactKind::diverged : FactKind::contradicted,
                    raft_.term(), ready.conflict->first);
    }
    for (const raft::ReadReady& read : ready.reads) {
        output_.reads.push_back(read);
    }
    ready.clear();
}

void Serving::install() {
    const raft::Snapshot& snapshot = raft_.log().snapshot();
    records_.install(snapshot);
    ByteSpan const bytes = raft_.log().snapshot_bytes();
    wal_.install(wal::Base{snapshot.index, snapshot.term, true, Bytes{bytes.begin(), bytes.end()}});
    env_.report(FactKind::installed, raft_.term(), snapshot.index);
}

void Serving::truncate(Time now, LogIndex first) {
    env_.report(FactKind::truncated, raft_.term(), first);
    wal_.truncate(now, first, raft_.log().term_at(first.previous()));
    records_.truncate(raft_, first);
}

inline void Serving::append_from(Time now, LogIndex first) {
    closing_.on_append(first);
    appended_at_ = now;
    const raft::Log& log = raft_.log();
    for (LogIndex index = first; index <= log.last_index(); ++index) {
        const raft::Entry& entry = log.at(index);
        wal_.append(now, index, entry.term, entry.control, entry.payload);
        if (entry.control) {
            wal_.ask_for_sync();  // in every mode: member changes and compaction wait for it
        }
        records_.fold(raft_, index);
    }
    env_.facts.push_back(
        Fact{FactKind::appended, env_.partition, raft_.term(), first, log.last_index()});
}

// ---------------------------------------------------------------------------------------------
// Results of the log

void Serving::settle_pending(Time now) {
    // Durability proofs of the log are inputs of Raft. The effects they cause may release further
    // replies.
    for (;;) {
        if (!raft_.ready().empty()) {
            perform(now);
        } else if (!waiters_.empty()) {
            answer_committed();
        }
        if (wal_.outbox().empty()) {
            return;
        }
        wal::Output& results = wal_.outbox().results();
        bool news = results.stored || results.synced || results.vote;
        if (results.stored) {
            raft_.step(now, raft::Input{*results.stored});
        }
        if (results.synced) {
            raft_.step(now, raft::Input{*results.synced});
        }
        if (results.vote) {
            raft_.step(now, raft::Input{*results.vote});
        }
        for (wal::Reply& reply : results.opened) {
            open(std::move(reply));
        }
        for (const wal::ProducePart& part : results.dropped) {
            output_.unknown.push_back(part);
        }
        for (wal::EntriesRead& read : results.read) {
            if (deliver_to_raft(read)) {
                news = true;
            } else {
                output_.read.push_back(std::move(read));
            }
        }
        wal_.outbox().clear();
        if (!news) {
            return;
        }
    }
}

inline void Serving::open(wal::Reply&& reply) {
    // One sync often confirms several appends, and the leader needs only the highest index. Both
    // replies are of the current term: a new one makes the promises of the old one obsolete.
    if (reply.confirms != LogIndex{} && !output_.opened.empty()) {
        wal::Reply& last = output_.opened.back();
        if (last.confirms != LogIndex{} && last.peer == reply.peer) {
            if (reply.confirms > last.confirms) {
                last = std::move(reply);
            }
            return;
        }
    }
    output_.opened.push_back(std::move(reply));
}

bool Serving::deliver_to_raft(wal::EntriesRead& read) {
    auto const at =
        std::find_if(reading_back_.begin(), reading_back_.end(),
                     [&](const ReadingBack& each) { return each.number == read.number; });
    if (at == reading_back_.end()) {
        return false;
    }
    raft::ReadBack const wanted = at->wanted;
    reading_back_.erase(at);
    if (!raft_.is_leader()) {
        return true;
    }
    std::vector<raft::Entry> entries;
    entries.reserve(read.entries.size());
    for (wal::RecoveredEntry& entry : read.entries) {
        entries.push_back(raft::Entry{entry.term, entry.control, std::move(entry.payload)});
    }
    raft_.as_leader().take_read_back(wanted, std::move(entries));
    return true;
}

}  // namespace broker
