// Creates, allocates and names segment files, and shrinks them when the disk is full.
#include "broker_core/wal/next_segments.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace broker::wal {

void NextSegments::add(const SegmentHeader& header, std::uint64_t size_bytes, ByteSpan content,
                       LogIndex behind_base) {
    CHECK(header.segment > last_id_);
    last_id_ = header.segment;
    last_size_bytes_ = size_bytes;
    if (!queue_.empty()) {
        CHECK(!spare_);
        queue_.back().length = header.previous_length;
    }
    FreshFile file{segment_name(env_.partition, header.segment), env_.disk, env_.ops};
    bool const has_spare = spare_.has_value();
    if (has_spare) {
        file = std::move(*spare_);
        spare_.reset();
    } else {
        file.begin();
    }
    file.write(0, content);
    if (env_.tuning.preallocate && (!has_spare || size_bytes > env_.tuning.segment_bytes)) {
        file.allocate(size_bytes);
    }
    file.seal();
    queue_.push_back(SegmentFile{header.segment, std::move(file), header.first_index, behind_base});
}

bool NextSegments::link_first() {
    SegmentFile& first = queue_.front();
    if (first.file.prepared() && !first.file.rename_submitted()) {
        first.file.rename();
    } else if (first.file.renamed() && !first.linked && first.directory_sync == OpId{}) {
        env_.probes.reached(Probe::segment_renamed);
        first.directory_sync = env_.ops.draw();
        env_.disk.sync_dir(first.directory_sync);
    } else {
        return first.linked;
    }
    return false;
}

SegmentFile NextSegments::take_first() {
    SegmentFile first = std::move(queue_.front());
    queue_.pop_front();
    return first;
}

void NextSegments::abandon() {
    while (!queue_.empty()) {
        abandoned_.push_back(take_first());
    }
    close_abandoned();
}

void NextSegments::close_abandoned() {
    std::erase_if(abandoned_, [this](const SegmentFile& old) {
        bool const is_idle = !old.file.is_busy() && (old.directory_sync == OpId{} || old.linked);
        if (is_idle) {
            garbage_.add(Garbage::Kind::orphan, old.file.renamed()
                                                    ? segment_name(env_.partition, old.id)
                                                    : old.file.temporary_name());
        }
        return is_idle;
    });
}

// ---------------------------------------------------------------------------------------------
// The spare file

void NextSegments::maybe_create_spare() {
    if (spare_ || !env_.tuning.preallocate || !queue_.empty() || stopping_) {
        return;
    }
    spare_.emplace(segment_name(env_.partition, last_id_.next()), env_.disk, env_.ops);
    spare_->begin();
    spare_->allocate(env_.tuning.segment_bytes);
    env_.probes.reached(Probe::segment_reserved);
}

void NextSegments::release_spare() {
    stopping_ = true;
    if (spare_) {
        garbage_.remove(spare_->temporary_name());
        spare_.reset();
    }
}

// ---------------------------------------------------------------------------------------------
// Completions

bool NextSegments::on_disk_done(const DiskDone& done) {
    if (spare_ && spare_->on_disk_done(done)) {
        failed_ = failed_ || spare_->failed();
        return true;
    }
    auto const handles = [&](SegmentFile& segment) { return on_segment_done(segment, done); };
    if (std::ranges::any_of(abandoned_, handles)) {
        close_abandoned();
        return true;
    }
    return std::ranges::any_of(queue_, handles);
}

bool NextSegments::on_segment_done(SegmentFile& segment, const DiskDone& done) {
    if (segment.directory_sync != OpId{} && segment.directory_sync == done.op) {
        segment.linked = true;
        env_.probes.reached(Probe::directory_synced);
        failed_ = failed_ || done.outcome != DiskOutcome::ok;
        return true;
    }
    if (segment.file.on_disk_done(done)) {
        failed_ = failed_ || segment.file.failed();
        return true;
    }
    return false;
}

bool NextSegments::idle() const {
    return queue_.empty() && !(spare_ && spare_->is_busy()) &&
           std::ranges::none_of(abandoned_, &FreshFile::is_renaming, &SegmentFile::file);
}

bool NextSegments::has_operation_in_flight() const {
    return !abandoned_.empty() || (spare_ && spare_->is_busy()) ||
           std::ranges::any_of(queue_, &FreshFile::is_busy, &SegmentFile::file);
}

// ---------------------------------------------------------------------------------------------
// A full disk

bool NextSegments::lacks_space() const {
    return (spare_ && spare_->lacks_space()) ||
           std::ranges::any_of(queue_, &FreshFile::lacks_space, &SegmentFile::file);
}

void NextSegments::retry_rejected() {
    for (SegmentFile& segment : queue_) {
        segment.file.retry_rejected();
    }
    if (spare_) {
        spare_->retry_rejected();
    }
}

/// The last segment also keeps room for essential frames.
std::uint64_t NextSegments::least_size_of(const SegmentFile& segment, std::uint64_t end) const {
    return segment.id == last_id_
               ? std::min(last_size_bytes_, sector_end(end) + essential_room_bytes)
               : sector_end(segment.length);
}

std::uint64_t NextSegments::lacking_bytes(std::uint64_t end) const {
    std::uint64_t bytes = 0;
    for (const SegmentFile& segment : queue_) {
        bytes += segment.file.prepared() ? 0 : least_size_of(segment, end);
    }
    return bytes;
}

/// The reserve lends to all segments or to none: a part of them frees nothing, and another log may
/// need less.
bool NextSegments::borrow(std::uint64_t end) {
    bool const lends = lacking_bytes(end) < env_.disk.spare_reserve_bytes();
    bool borrowed = false;
    for (SegmentFile& segment : queue_) {
        if (!segment.file.lacks_space() || segment.file.is_busy()) {
            continue;
        }
        std::uint64_t const size = least_size_of(segment, end);
        if (segment.id == last_id_) {
            last_size_bytes_ = size;
        }
        segment.file.limit_allocation(size);
        if (lends) {
            segment.file.mark_essential();
            segment.file.retry_rejected();
            borrowed = true;
            env_.probes.reached(Probe::space_borrowed);
        }
    }
    return borrowed;
}

bool NextSegments::shrink_only_segment(std::uint64_t end) {
    CHECK(queue_.size() == 1);
    FreshFile& file = queue_.front().file;
    std::uint64_t const least = sector_end(end) + 2 * segment_header_bytes;
    last_size_bytes_ = file.shrink_allocation(least).value_or(last_size_bytes_);
    bool const is_small = last_size_bytes_ <= least + essential_room_bytes;
    if (is_small) {
        file.mark_essential();
    }
    return is_small;
}

}  // namespace broker::wal
