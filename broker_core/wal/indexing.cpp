// When a segment gets its index, and when the index goes (segment_index.h).
#include "broker_core/wal/reading.h"
#include "broker_core/wal/wal.h"

#include <algorithm>
#include <utility>

namespace broker::wal {

/// Call once linked_ holds the segments of the log, and places_ its entries.
void Wal::take_indexes(FoundIndexes& found, const RecoveredLog& log) {
    for (LinkedSegment& segment : linked_) {
        segment.indexed = found.present.erase(segment.id) > 0;
    }
    for (SegmentId const gone : found.present) {
        stale_.push_back(index_name(partition_, gone));
    }
    if (log.report.damaged) {
        // The next start reads everything again.
        indexing_ = false;
        obsolete_files_.push_back(read_mark_name(partition_));
        return;
    }
    if (found.marked) {
        indexes_.found_mark();
    }
    for (MissingIndex& missing : found.missing) {
        sealed_indexes_.push_back(SealedIndex{missing.segment, std::move(missing.content)});
    }
    LogIndex const last = places_.last_in(found.last_unread);
    if (places_.holds(last)) {
        probes_.reached(Probe::recovery_used_index);
        unread_ = Unread{places_.first(), last, Time::never()};
    }
}

/// The log that the start read is durable.
void Wal::write_boot_indexes() {
    bool const indexed = std::any_of(linked_.begin(), linked_.end(),
                                     [](const LinkedSegment& segment) { return segment.indexed; });
    if (indexing_ && indexed) {
        indexes_.write_mark();
    }
    write_index_of(cursor_.header.segment);
}

void Wal::begin_index(ByteSpan header) {
    if (indexing_) {
        index_.begin(header);
    }
}

/// The segment has all its frames, but they are not synced yet.
void Wal::seal_index() {
    if (indexing_ && cursor_.offset >= tuning_.index_bytes) {
        sealed_indexes_.push_back(
            SealedIndex{cursor_.header.segment, index_.finish(cursor_.offset, cursor_.chain)});
    }
}

/// The segment is completely synced, and its successor has a durable name.
void Wal::write_index_of(SegmentId sealed) {
    while (!sealed_indexes_.empty() && sealed_indexes_.front().segment <= sealed) {
        SealedIndex index = std::move(sealed_indexes_.front());
        sealed_indexes_.pop_front();
        if (!short_of_space_) {
            indexes_.write(index.segment, std::move(index.content));
        }
    }
}

/// Call when everything is synced and nothing will be appended.
void Wal::write_last_index() {
    if (indexing_) {
        seal_index();
        indexing_ = false;
        write_index_of(cursor_.header.segment);
    }
}

void Wal::note_written_indexes() {
    for (SegmentId const id : indexes_.take_written()) {
        probes_.reached(Probe::segment_indexed);
        auto const segment =
            std::find_if(linked_.begin(), linked_.end(),
                         [&](const LinkedSegment& linked) { return linked.id == id; });
        if (segment != linked_.end()) {
            segment->indexed = true;
        } else {
            remove(index_name(partition_, id));  // the segment was removed meanwhile
        }
    }
}

void Wal::remove_index(const LinkedSegment& segment) {
    indexes_.forget(segment.id);
    if (segment.indexed) {
        remove(index_name(partition_, segment.id));
    }
}

}  // namespace broker::wal
