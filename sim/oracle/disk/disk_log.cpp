// From segments and bases to the log that a recovery would find.
#include "sim/oracle/disk/disk_log.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace brokersim {

namespace wal = broker::wal;

Segment& DiskLog::insert(Segment fresh) {
    // The id of a file that is gone, by a power loss or because a base replaced its log.
    bool const replaces = files_.segment_with(fresh.header.segment) != nullptr;
    std::size_t const place = files_.insert(std::move(fresh));
    if (replaces) {
        for (bool const durably : {false, true}) {
            Fold& fold = durably ? durable_ : written_;
            if (fold.segment == place && fold.frames > 0) {
                refold(fold, durably);
            }
        }
    } else {
        for (Fold* const fold : {&written_, &durable_}) {
            bool const moved =
                fold->segment > place || (fold->segment == place && fold->frames > 0);
            fold->segment += moved ? 1U : 0U;
        }
    }
    return files_.segments[place];
}

Folds DiskLog::link(Segment& segment, bool durably) {
    (durably ? segment.linked_durably : segment.linked) = true;
    segment.discarded = false;
    // A fresh segment states where its predecessor ends: entries that were folded behind that are
    // gone. After a rotation there are none, and the folds only continue. A chain that begins anew
    // may have ids below those of files that are gone.
    auto const place = static_cast<std::size_t>(&segment - files_.segments.begin());
    const Segment* const previous = files_.segment_with(segment.header.previous);
    bool const is_passed = place < written_.segment || place < durable_.segment;
    bool const cuts = previous != nullptr && !previous->frames().empty() &&
                      previous->frames().back().end > segment.header.previous_length;
    bool const replaces = files_.pass_over_after_link(segment, durably);
    bool const is_stale = cuts || replaces;  // the fold that sees this link
    return {.written = is_passed || (is_stale && !durably),
            .durable = is_passed || (is_stale && durably)};
}

void DiskLog::link(BaseFile& base, bool durably) {
    (durably ? base.linked_durably : base.linked) = true;
    Fold& fold = durably ? durable_ : written_;
    const Link* const held = fold.log.at(base.index);
    bool const agrees = held != nullptr && held->term == base.term;
    if (files_.newest_base(durably) == &base && base.installed && !agrees) {
        refold(fold, durably);
    }
}

void DiskLog::unlink_segment(SegmentId id, bool durably) {
    Segment* const at = files_.segment_with(id);
    if (at == nullptr) {
        return;
    }
    // A segment that still awaits its name must survive the removal of a former file with its id.
    bool const was_linked = files_.unlink(*at, durably);
    auto const place = static_cast<std::size_t>(at - files_.segments.begin());
    // What a base makes superfluous may go: the fold has it already.
    bool const has_base = files_.newest_base(durably) != nullptr;
    if (!has_base || place >= (durably ? durable_ : written_).segment) {
        files_.pass_over(durably);  // a later one holds all that it had, or it was the newest
        refold();
    }
    // Removed in the page cache and on media, and passed by both folds: nothing looks at it again.
    if (was_linked && !at->linked && !at->linked_durably && place < written_.segment &&
        place < durable_.segment) {
        discard(place);
    }
}

void DiskLog::discard(std::size_t place) {
    constexpr std::size_t moves_max = 64;  // for each erased segment, on average
    broker::Fifo<Segment>& segments = files_.segments;
    std::size_t const before = segments.size();
    segments[place].discarded = true;
    if (place < moves_max) {
        segments.erase(&segments[place]);
    } else if (++discarded_ * moves_max >= before) {
        Segment* const passed = segments.begin() + std::min(written_.segment, durable_.segment);
        segments.erase(std::remove_if(segments.begin(), passed, std::mem_fn(&Segment::discarded)),
                       passed);
        discarded_ = 0;
    }
    written_.segment -= before - segments.size();
    durable_.segment -= before - segments.size();
}

bool DiskLog::unlink_base(LogIndex index, bool durably) {
    const BaseFile* const newest = files_.newest_base(durably);
    auto const base = std::ranges::lower_bound(files_.bases, index, {}, &BaseFile::index);
    if (base == files_.bases.end() || base->index != index) {
        return false;
    }
    (durably ? base->linked_durably : base->linked) = false;
    return &*base == newest;  // the log goes on without it
}

void DiskLog::revert(Segment& segment, ByteSpan content) {
    segment.revert(content);
    refold(written_, false);
}

void DiskLog::lose_power() {
    for (Segment& segment : files_.segments) {
        segment.lose_power();
    }
    files_.forget_chains();
    files_.bases.clear();
    files_.synced = wal::SyncedEnd{};
    written_.restart_at(0);
    durable_.restart_at(0);
}

void DiskLog::recover() {
    // Files without a name are gone.
    files_.segments.erase_if([](const Segment& segment) { return !segment.linked; });
    for (bool const durably : {false, true}) {
        files_.pass_over(durably);
    }
    refold();
}

void DiskLog::refold(Folds folds) {
    if (folds.written) {
        refold(written_, false);
    }
    if (folds.durable) {
        refold(durable_, true);
    }
}

void DiskLog::spill(SpillFile& file) const {
    written_.log.spill(file);
    durable_.log.spill(file);
    // The last one still grows.
    for (std::size_t place = 0; place + 1 < files_.segments.size(); ++place) {
        files_.segments[place].spill(file);
    }
}

void DiskLog::begin_with_base(Fold& fold, const BaseFile& base, LogIndex last,
                              std::size_t segment) const {
    fold.restart_at(segment);
    if (*committed_ && last != LogIndex{}) {
        fold.log = (*committed_)(partition_, base.index, base.term);
        fold.log.truncate(last.next());
    }
}

bool DiskLog::meets(const BaseFile& base, const Fold& fold, bool durably) const {
    std::size_t const start = files_.chain_start(base.index, durably);
    // A chain that begins right behind the base says what it follows, unless it truncates that.
    if (start < files_.segments.size() &&
        files_.segments[start].header.first_index == base.index.next() &&
        !files_.truncates(start, base.index, durably)) {
        return files_.segments[start].header.term_before == base.term;
    }
    const Link* const held = fold.log.at(base.index);
    return held != nullptr && held->term == base.term;
}

bool DiskLog::contradicts_base() const {
    const BaseFile* const base = files_.newest_base(false);
    return base != nullptr && !base->installed && !meets(*base, written_, false);
}

void DiskLog::refold(Fold& fold, bool durably) const {
    const BaseFile* const base = files_.newest_base(durably);
    std::size_t const start =
        files_.chain_start(base == nullptr ? LogIndex{} : base->index, durably);
    if (base == nullptr) {
        // Where the chain lacks its beginning, with the oldest that there is.
        fold.restart_at(start < files_.segments.size() ? start : 0);
        advance(fold, durably);
        return;
    }
    LogIndex const before = start < files_.segments.size()
                                ? files_.segments[start].header.first_index.previous()
                                : base->index;
    begin_with_base(fold, *base, before, start);
    advance(fold, durably);
    if (base->installed && !meets(*base, fold, durably)) {
        // The log contradicts the base or ends before it: void, until a chain begins behind it.
        begin_with_base(fold, *base, base->index, files_.chain_behind(base->index));
    }
}

void DiskLog::advance(Fold& fold, bool durably) const {
    if (fold.frames == 0) {
        // Where to begin: the first segment a recovery could use.
        std::size_t first = fold.segment;
        while (first < files_.segments.size() && !files_.segments[first].usable(durably)) {
            ++first;
        }
        if (first == files_.segments.size()) {
            return;
        }
        fold.segment = first;
    }
    while (fold.segment < files_.segments.size()) {
        const Segment& segment = files_.segments[fold.segment];
        // The next usable segment that continues this one says where it ends.
        std::uint64_t end = UINT64_MAX;
        std::size_t successor = fold.segment + 1;
        while (successor < files_.segments.size() && !files_.segments[successor].usable(durably)) {
            ++successor;
        }
        bool const has_successor = successor < files_.segments.size();
        if (has_successor) {
            end = files_.segments[successor].header.previous_length;
        }
        CHECK(fold.frames <= segment.frames().size());
        std::uint64_t reached =
            fold.frames == 0 ? wal::segment_header_bytes : segment.frames()[fold.frames - 1].end;
        for (const Frame& frame : std::span{segment.frames()}.subspan(fold.frames)) {
            if (frame.end > end || (durably && !frame.durable)) {
                break;
            }
            // A gap in the file: what lies behind it cannot be reached by a recovery.
            if (frame.offset != reached && frame.offset != wal::frame_start(reached)) {
                return;
            }
            if (frame.truncate) {
                fold.log.truncate(frame.index);
            } else {
                // An index that does not follow is a gap that a recovery reports as damage.
                if (frame.index != fold.log.last_index().next()) {
                    return;
                }
                fold.log.append(frame.term, frame.control, frame.payload_hash);
            }
            reached = frame.end;
            ++fold.frames;
        }
        if (!has_successor || reached != end) {
            return;
        }
        fold.segment = successor;
        fold.frames = 0;
    }
}

}  // namespace brokersim
