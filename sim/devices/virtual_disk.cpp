// Submits and completes disk operations, and applies crashes to the parts of the disk.
#include "sim/devices/virtual_disk.h"

#include "broker_core/base/check.h"

#include <utility>

namespace brokersim {

using broker::DiskDone;
using broker::DiskOutcome;
using Kind = DiskOperation::Kind;

namespace {

std::uint32_t inode_of(FileHandle file) {
    return file.value() - 1;
}

FileHandle handle_of(std::uint32_t inode) {
    return FileHandle{inode + 1};
}

/// The current limit of open files. Temporary files do not count against it: with the tiny segments
/// of a simulation, a log prepares one for every waiting batch, which a real log never does.
std::uint32_t open_files_max(const DiskSpec& spec, const DiskFiles& files) {
    const FileContents& contents = files.contents();
    if (contents.open_files() < spec.open_files) {
        return spec.open_files;
    }
    std::uint32_t complete = 0;
    for (const auto& [name, inode] : files.names()) {
        bool const temporary = name.ends_with(".tmp");
        complete += !temporary && contents.at(inode).handles > 0 ? 1U : 0U;
    }
    for (const DiskFile& file : contents.all()) {
        complete += !file.in_use && file.handles > 0 ? 1U : 0U;  // deleted, but still open
    }
    return spec.open_files + contents.open_files() - complete;
}

}  // namespace

VirtualDisk::VirtualDisk(std::uint64_t seed, std::uint32_t node, DiskTimer& timer,
                         DiskWatcher& watcher, const DiskSpec& spec)
    : spec_{spec},
      random_{seed, "disk.crash", node},
      operations_{timer},
      files_{node, spec_, watcher, faults_},
      runner_{seed, node, spec_, files_, faults_, random_},
      power_loss_{seed, node, spec_, random_} {
    offer(files_.page_file());
    if (spec_.traits.syncs_lie) {
        faults_.lies.begin(no_element);
    }
}

std::vector<std::string> VirtualDisk::list_with_prefix(std::string_view prefix) {
    std::vector<std::string> names;
    for (auto at = files_.names().lower_bound(prefix);
         at != files_.names().end() && at->first.starts_with(prefix); ++at) {
        if (faults_.damage.list(at->second)) {
            names.push_back(at->first);
        }
    }
    return names;
}

broker::UnwrittenEnd VirtualDisk::unwritten_end(std::string_view name) {
    broker::UnwrittenEnd const zeros = files_.zeros_at_end(name);
    if (zeros.size_bytes > 0) {
        // Count this call as a read: it replaces the read that would find the end of the file.
        operations_.count_read_at_once();
    }
    return zeros;
}

broker::Result<Bytes> VirtualDisk::read(std::string_view name, std::uint64_t offset) {
    // Like PosixDisk, stop before the file's trailing unwritten zeros. A second read that starts at
    // those zeros takes no time.
    std::uint64_t const end = files_.zeros_at_end(name).begin;
    if (offset != end) {
        operations_.count_read_at_once();
    }
    return runner_.read(name, offset, offset < end ? end - offset : UINT64_MAX);
}

void VirtualDisk::read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) {
    CHECK(length > 0);
    DiskOperation& entry = operations_.submit(op, Kind::read);
    entry.from = name;
    entry.offset = offset;
    entry.length = length;
}

void VirtualDisk::drop_cached(std::string_view name) {
    if (std::optional<std::uint32_t> const inode = files_.inode_named(name)) {
        faults_.damage.drop_cached(*inode);
    }
}

FileHandle VirtualDisk::create(OpId op, std::string_view name) {
    std::uint32_t const inode = files_.contents().add(name, DiskFile{});
    files_.contents().open(inode, open_files_max(spec_, files_));
    DiskOperation& entry = operations_.submit(op, Kind::create);
    entry.from = name;
    entry.inode = inode;
    return handle_of(inode);
}

FileHandle VirtualDisk::reopen(std::string_view name) {
    std::optional<std::uint32_t> const inode = files_.inode_named(name);
    CHECK(inode.has_value());
    files_.contents().at(*inode).essential = false;
    files_.contents().open(*inode, open_files_max(spec_, files_));
    return handle_of(*inode);
}

void VirtualDisk::close(FileHandle file) {
    files_.contents().close(inode_of(file));
}

void VirtualDisk::mark_essential(FileHandle file) {
    files_.contents().at(inode_of(file)).essential = true;
}

std::uint64_t VirtualDisk::spare_reserve_bytes() const {
    std::uint64_t spare = files_.space().spare_bytes();
    for (const DiskOperation& op : operations_.slots()) {
        if (op.in_flight && op.kind == Kind::allocate && files_.contents().at(op.inode).essential) {
            spare -= std::min(spare, op.offset);
        }
    }
    return spare;
}

void VirtualDisk::write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) {
    fill(operations_.submit(op, Kind::write), file, offset, data);
}

bool VirtualDisk::try_write_and_sync(OpId op, FileHandle file, std::uint64_t offset,
                                     ByteSpan data) {
    if (spec_.joins_syncs) {
        fill(operations_.submit(op, Kind::write, true), file, offset, data);
    }
    return spec_.joins_syncs;
}

inline void VirtualDisk::fill(DiskOperation& entry, FileHandle file, std::uint64_t offset,
                              ByteSpan data) {
    entry.inode = inode_of(file);
    entry.offset = offset;
    entry.data = files_.contents().buffer_with(data);
}

void VirtualDisk::truncate(OpId op, FileHandle file, std::uint64_t size) {
    DiskOperation& entry = operations_.submit(op, Kind::truncate);
    entry.inode = inode_of(file);
    entry.offset = size;
}

void VirtualDisk::allocate(OpId op, FileHandle file, std::uint64_t size) {
    DiskOperation& entry = operations_.submit(op, Kind::allocate);
    entry.inode = inode_of(file);
    entry.offset = size;
}

void VirtualDisk::sync(OpId op, FileHandle file) {
    DiskOperation& entry = operations_.submit(op, Kind::sync);
    entry.inode = inode_of(file);
    entry.covers = files_.contents().last_sequence();
}

void VirtualDisk::rename(OpId op, std::string_view from, std::string_view to) {
    DiskOperation& entry = operations_.submit(op, Kind::rename);
    entry.from = from;
    entry.to = to;
}

void VirtualDisk::remove(OpId op, std::string_view name) {
    operations_.submit(op, Kind::remove).from = name;
}

void VirtualDisk::sync_dir(OpId op) {
    operations_.submit(op, Kind::sync_dir).covers = files_.contents().last_sequence();
}

DiskDone VirtualDisk::complete(std::uint32_t slot) {
    DiskOperation& op = operations_.complete(slot);
    DiskDone done = perform(op);
    if (op.then_syncs && done.outcome == DiskOutcome::ok && done.missing == 0) {
        op.kind = Kind::sync;
        op.covers = files_.contents().last_sequence();
        done.outcome = perform(op).outcome;
    }
    return done;
}

DiskDone VirtualDisk::perform(DiskOperation& op) {
    std::uint64_t const end = op.offset + op.data.size();
    DiskDone done = runner_.complete(op);
    DiskAnswers& answers = faults_.answers;
    if (done.outcome == DiskOutcome::io_error && (op.is_write() || op.kind == Kind::sync)) {
        answers.first_error = answers.first_error.value_or(op.kind);
    }
    if (op.is_write()) {
        answers.note_write(op, end, done);
        if (done.outcome != DiskOutcome::ok) {
            files_.contents().report_cut_write(op.inode, end);
        }
    }
    return done;
}

CrashReport VirtualDisk::crash_process(const ChooseProgress& choose) {
    CrashReport report;
    // Ascending by id, which approximates the order of submission.
    std::vector<DiskOperation> in_flight = operations_.take_all();
    for (DiskOperation& op : in_flight) {
        runner_.interrupt(op, choose, report);
    }
    for (const DiskOperation& op : in_flight) {
        if (op.is_write()) {
            files_.contents().report_cut_write(op.inode, op.offset + op.data.size());
        }
    }
    // The dead process cannot finish its short writes. The file may already hold the missing bytes,
    // so report its content in those ranges to the watcher.
    DiskAnswers const answers = std::exchange(faults_.answers, {});
    for (const DiskAnswers::ShortWrite& one : answers.short_writes) {
        files_.contents().report_held(one.inode, one.end, one.missing);
    }
    faults_.owed.on_process_death();
    files_.close_all();
    files_.space().on_process_death();
    return report;
}

void VirtualDisk::leave_in_flight() {
    for (DiskOperation& op : operations_.take_all()) {
        runner_.leave_in_flight(op);
    }
}

CrashReport VirtualDisk::crash_power(std::optional<SurvivalShape> shape, LieFate lies,
                                     NamesFate names) {
    CrashReport report;
    leave_in_flight();
    std::uint64_t const drawn = random_.below(7);
    report.shape = shape.value_or(static_cast<SurvivalShape>(drawn));
    power_loss_.keep_changes(files_.contents(), report.shape, lies, report);
    report.names_lost += files_.lose_names(names, spec_.traits.sync_commits_names, random_);
    // A power loss drops the pages of failed writebacks, reported or not. On a disk whose failed
    // syncs poison pages, that loss makes the fault effective. On other disks, the record of lying
    // syncs decides what is lost.
    OwedErrors::Elements const owed = faults_.owed.take_all();
    if (spec_.traits.sync_failure == SyncFailure::poisons) {
        faults_.errors.mark_effective(owed);
    } else {
        faults_.owed.forgive(owed);
    }
    if (lies == LieFate::lost) {
        power_loss_.expose_lies(files_, faults_, report);
    }
    faults_.lies.clear();
    faults_.answers = {};  // the watcher rereads the surviving files below
    files_.read_from_media();
    files_.space().on_process_death();
    return report;
}

}  // namespace brokersim
