// DiskErrors: decides which injected error hits which disk operation.
#include "sim/devices/disk_errors.h"

#include <algorithm>

namespace brokersim {
namespace {

bool is_full_at(FullAt full_at, DiskWork work) {
    switch (work) {
        case DiskWork::grow:
        case DiskWork::allocate:
            return full_at == FullAt::any || full_at == FullAt::write;
        case DiskWork::sync:  // delayed allocation: written pages get their space in the sync
            return full_at == FullAt::sync;
        case DiskWork::create:
            return full_at == FullAt::any || full_at == FullAt::create;
        case DiskWork::rename:
            return full_at == FullAt::any || full_at == FullAt::rename;
        case DiskWork::write:
        case DiskWork::sync_in_place:
        case DiskWork::sync_names:
        case DiskWork::read:
        case DiskWork::remove:
        case DiskWork::resize:
            break;
    }
    return false;
}

bool fails_at(ErrorAt error_at, DiskWork work) {
    switch (error_at) {
        case ErrorAt::create:
            return work == DiskWork::create;
        case ErrorAt::rename:
            return work == DiskWork::rename;
        case ErrorAt::remove:
            return work == DiskWork::remove;
        case ErrorAt::resize:
            return work == DiskWork::resize || work == DiskWork::allocate;
        case ErrorAt::directory_sync:
            return work == DiskWork::sync_names;
        case ErrorAt::any:
            break;  // the fault replaces `any` by a random choice when it begins
    }
    return false;
}

bool could_strike(const DiskError& error, DiskWork work) {
    DiskErrorKind const kind = error.kind;
    if (kind == DiskErrorKind::disk_full) {
        return is_full_at(error.full_at, work);
    }
    if (kind == DiskErrorKind::file_error) {
        return fails_at(error.error_at, work);
    }
    if (kind == DiskErrorKind::write_error || kind == DiskErrorKind::short_write) {
        return work == DiskWork::write || work == DiskWork::grow;
    }
    if (kind == DiskErrorKind::sync_error) {
        return work == DiskWork::sync || work == DiskWork::sync_in_place ||
               work == DiskWork::sync_names;
    }
    bool const reads = kind == DiskErrorKind::read_error || kind == DiskErrorKind::short_read;
    return reads && work == DiskWork::read;
}

/// Whether the fault shortens an operation instead of failing it.
bool is_short_io(DiskErrorKind kind) {
    return kind == DiskErrorKind::short_write || kind == DiskErrorKind::short_read;
}

}  // namespace

bool DiskErrors::has(std::uint32_t element) const {
    return std::ranges::any_of(errors_,
                               [=](const Active& one) { return one.error.element == element; });
}

void DiskErrors::remove(std::uint32_t element) {
    std::erase_if(errors_, [=](const Active& one) { return one.error.element == element; });
}

bool DiskErrors::reaches_nth_sync(Active& active, std::uint32_t inode) {
    if (active.error.nth <= 1) {
        return true;
    }
    auto at = std::find_if(active.counts.begin(), active.counts.end(),
                           [=](const Count& count) { return count.inode == inode; });
    if (at == active.counts.end()) {
        at = active.counts.insert(at, Count{inode, 0});
    }
    ++at->syncs;
    return at->syncs >= active.error.nth;
}

bool DiskErrors::strikes(Active& active, DiskWork work, std::uint32_t inode, bool covers) {
    const DiskError& error = active.error;
    if (!could_strike(error, work) || is_short_io(error.kind)) {
        return false;
    }
    if (error.kind != DiskErrorKind::sync_error) {
        return true;
    }
    bool const writeback = error.during == During::writeback;
    bool const of_file = work != DiskWork::sync_names;
    bool const counts = of_file && (covers || !writeback);
    // An error that waits for the nth sync counts only file syncs, not directory syncs.
    return counts ? reaches_nth_sync(active, inode) : !writeback && error.nth <= 1;
}

DiskStrike DiskErrors::strike_by_errors(DiskWork work, std::uint32_t inode, bool covers) {
    DiskStrike strike;
    // If several errors strike at once, the first one decides the outcome.
    std::erase_if(errors_, [&](Active& active) {
        if (!strikes(active, work, inode, covers)) {
            return false;
        }
        if (strike.outcome == broker::DiskOutcome::ok) {
            strike.outcome = active.error.kind == DiskErrorKind::disk_full
                                 ? broker::DiskOutcome::no_space
                                 : broker::DiskOutcome::io_error;
        }
        strike.elements.push_back(active.error.element);
        return active.error.strikes == Strikes::once;
    });
    failed_[static_cast<std::size_t>(work)] += strike.outcome == broker::DiskOutcome::ok ? 0U : 1U;
    return strike;
}

std::uint64_t DiskErrors::cut_short(DiskErrorKind kind, std::uint64_t length,
                                    broker::Random& random) {
    if (length < 2) {
        return 0;
    }
    bool struck = false;
    std::erase_if(errors_, [&](const Active& active) {
        if (active.error.kind != kind) {
            return false;
        }
        struck = true;
        effective_.push_back(active.error.element);
        return active.error.strikes == Strikes::once;
    });
    return struck ? 1 + random.below(length - 1) : 0;
}

std::vector<std::uint32_t> DiskErrors::strike_writeback() {
    std::vector<std::uint32_t> struck;
    std::erase_if(errors_, [&](const Active& active) {
        const DiskError& error = active.error;
        if (error.kind != DiskErrorKind::sync_error || error.during != During::writeback ||
            error.nth > 1) {
            return false;
        }
        struck.push_back(error.element);
        return error.strikes == Strikes::once;
    });
    return struck;
}

void DiskErrors::report(const std::vector<std::uint32_t>& elements, broker::DiskOutcome outcome) {
    ++(outcome == broker::DiskOutcome::no_space ? refused_ : reported_);
    mark_effective(elements);
}

void DiskErrors::report_full(DiskWork work) {
    ++failed_[static_cast<std::size_t>(work)];
    ++refused_;
}

void DiskErrors::mark_effective(const std::vector<std::uint32_t>& elements) {
    effective_.insert(effective_.end(), elements.begin(), elements.end());
}

std::uint64_t DiskErrors::sync_chances(const DiskError& error) const {
    if (error.nth <= 1) {
        return error.during == During::writeback ? covering_syncs_ : chances(error);
    }
    std::uint64_t files = 0;
    for (const Active& active : errors_) {
        for (const Count& count : active.counts) {
            files += active.error.element == error.element && count.syncs >= error.nth ? 1U : 0U;
        }
    }
    return files;
}

std::uint64_t DiskErrors::chances(const DiskError& error) const {
    std::uint64_t sum = 0;
    for (std::size_t work = 0; work < disk_work_count; ++work) {
        // Short reads and writes could not have hit the operations that failed, so subtract those.
        std::uint64_t const met = met_[work] - (is_short_io(error.kind) ? failed_[work] : 0);
        sum += could_strike(error, static_cast<DiskWork>(work)) ? met : 0;
    }
    return sum;
}

std::vector<std::uint32_t> DiskErrors::take_effective() {
    std::vector<std::uint32_t> taken;
    taken.swap(effective_);
    return taken;
}

}  // namespace brokersim
