// Store: the durable entries, snapshot, term and vote of one node.
//
// It keeps the order that libraft's own backend keeps. That backend does not give an appended entry
// an index either: the entry follows the last one that was stored.
#pragma once

#include "systems/libraft/journal.h"

#include <deque>
#include <functional>
#include <span>

namespace libraft {

class Store {
public:
    /// Receives a status of libraft.
    using Done = std::function<void(int)>;
    struct Entry {
        raft_term term = 0;
        unsigned short type = 0;
        std::string data;
    };

    explicit Store(sys::Disk& disk) : log_{disk, "log"}, votes_{disk, "votes"} {}

    // These block, and return a status.
    int recover();
    int bootstrap(const raft_configuration& configuration);
    int set_vote(raft_term new_term, raft_id new_vote);

    // These complete in order. If one fails to change the log, the appends behind it fail too.
    void append(std::span<const raft_entry> added, Done done);
    void truncate(raft_index index, Done done);
    /// trailing: the entries to keep before the end of the snapshot; 0: it replaces all entries.
    void put(const raft_snapshot& taken, unsigned trailing, Done done);

    /// libraft must free these.
    [[nodiscard]] raft_snapshot* copy_snapshot() const;
    [[nodiscard]] raft_entry* copy_entries() const;
    /// Whether an operation that removes entries has yet to complete.
    [[nodiscard]] bool is_removing() const;

    // What is durable.
    raft_term term = 1;
    raft_id vote = 0;
    raft_index snapshot_index = 0;
    raft_index first_index = 1;
    std::deque<Entry> entries;

private:
    enum Kind : std::uint8_t { appends, truncates, replaces, compacts };
    struct Operation {
        Kind kind;
        std::string record;
        Done done;
    };

    void submit(Kind kind, std::string_view arguments, Done done);
    void write_next();
    void apply(std::string_view record);

    Journal log_;
    Journal votes_;
    std::string snapshot_;
    std::deque<Operation> queue_;  // the first one is being written
};

}  // namespace libraft
