// An index is built with its segment, sealed with it, written after its sync, and removed with it.
#include "broker_core/wal/indexer.h"

#include "broker_core/wal/reading.h"

#include <utility>

namespace broker::wal {

bool uses_indexes(const LogEnv& env) {
    return env.disk.machine_start() != 0 && env.tuning.index_bytes <= env.tuning.segment_bytes;
}

void Indexer::restore(Reading& reading) {
    FoundIndexes& found = reading.indexes;
    for (const LinkedSegment& segment : segments_.linked()) {
        indexed_.insert(found.present.extract(segment.id));
    }
    for (SegmentId const gone : found.present) {
        garbage_.add(Garbage::Kind::stale, index_name(env_.partition, gone));
    }
    if (reading.log.report.damaged) {
        // The next start reads everything again.
        garbage_.add(Garbage::Kind::misleading, read_mark_name(env_.partition));
        return;
    }
    enabled_ = uses_indexes(env_);
    if (found.marked) {
        files_.found_mark();
    }
    for (MissingIndex& missing : found.missing) {
        sealed_.push_back(SealedIndex{missing.segment, std::move(missing.content)});
    }
}

void Indexer::on_log_open(DiskSpace space) {
    if (enabled_ && !indexed_.empty()) {
        files_.write_mark();
    }
    write_sealed(space);
}

void Indexer::begin_segment(ByteSpan header) {
    if (enabled_) {
        builder_.begin(header);
    }
}

void Indexer::seal(SegmentId segment, std::uint64_t end, std::uint32_t chain) {
    if (enabled_ && end >= env_.tuning.index_bytes) {
        sealed_.push_back(SealedIndex{segment, builder_.finish(end, chain)});
    }
}

void Indexer::write_sealed(DiskSpace space) {
    while (!sealed_.empty() && sealed_.front().segment <= segments_.active().id) {
        if (space == DiskSpace::enough) {
            files_.write(sealed_.front().segment, std::move(sealed_.front().content));
        }
        sealed_.pop_front();
    }
}

void Indexer::remove(SegmentId segment) {
    files_.forget(segment);
    if (indexed_.erase(segment) > 0) {
        garbage_.remove(index_name(env_.partition, segment));
    }
}

void Indexer::withdraw() {
    if (!files_.withdrawing()) {
        files_.withdraw();
        env_.probes.reached(Probe::log_damage_met);
    }
}

bool Indexer::on_disk_done(const DiskDone& done) {
    if (!files_.on_disk_done(done)) {
        return false;
    }
    for (SegmentId const id : files_.take_written()) {
        env_.probes.reached(Probe::segment_indexed);
        if (segments_.contains(id)) {
            indexed_.insert(id);
        } else {
            garbage_.remove(index_name(env_.partition, id));  // the segment was removed meanwhile
        }
    }
    return true;
}

}  // namespace broker::wal
