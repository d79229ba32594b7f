// Replaces the write-ahead log of a node: only here can a test open seals and make proofs itself. A
// program with this header must not contain the real log.
#pragma once

#include "broker_core/base/sealed.h"

namespace broker::wal {

class Promises {
public:
    template <class T>
    static T open(Sealed<T>&& sealed) {
        return std::move(sealed).open();
    }
};

class Progress {
public:
    static DurableLog synced(LogIndex index, Term term, Generation generation) {
        return DurableLog{index, term, generation, Survives::power_loss};
    }
    static DurableLog written(LogIndex index, Term term, Generation generation) {
        return DurableLog{index, term, generation, Survives::process};
    }
};

class HardStateFile {
public:
    static DurableVote synced(Term term, BrokerId vote) { return DurableVote{term, vote}; }
};

}  // namespace broker::wal
