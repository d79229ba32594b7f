// Moves the indexes of the log, and posts a proof whenever more entries are stored or synced.
#include "broker_core/wal/progress.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::wal {

void Progress::append(LogEnd entry) {
    CHECK(entry.index == last_.index.next());
    CHECK(entry.term >= last_.term);
    last_ = entry;
}

void Progress::truncate(LogEnd kept) {
    ++generation_;
    last_ = kept;
    written_ = std::min(written_, kept.index);
    flushed_ = std::min(flushed_, kept.index);
}

void Progress::replace(LogEnd base) {
    ++generation_;
    last_ = base;
    written_ = LogIndex{};
    flushed_ = LogIndex{};
}

void Progress::raise_written(LogEnd end) {
    CHECK(end.index > written_);
    written_ = end.index;
    if (durability_ != Durability::fsync) {
        prove_stored(end, Survives::process);
    }
}

void Progress::raise_flushed(LogEnd end) {
    CHECK(end.index > flushed_);
    flushed_ = end.index;
    if (durability_ == Durability::fsync) {
        prove_stored(end, Survives::power_loss);
    } else {
        outbox_.post().synced = DurableLog{end.index, end.term, generation_, Survives::power_loss};
    }
}

void Progress::lower_written(LogIndex kept) {
    CHECK(durability_ == Durability::fsync);
    written_ = std::max(flushed_, kept);
}

void Progress::mark_durable(LogEnd end) {
    written_ = std::max(written_, end.index);
    flushed_ = std::max(flushed_, end.index);
    prove_stored(end, Survives::power_loss);
}

void Progress::prove_stored(LogEnd end, Survives survives) {
    CHECK(end.index <= last_.index);
    CHECK(end.index <= stored());
    outbox_.post().stored = DurableLog{end.index, end.term, generation_, survives};
}

}  // namespace broker::wal
