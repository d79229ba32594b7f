// Operations that complete, and those that a crash of the machine cuts short.
#include "sim/devices/operation_runner.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::DiskDone;
using broker::DiskOutcome;
using broker::ErrorCode;
using Kind = DiskOperation::Kind;

OperationRunner::OperationRunner(std::uint64_t seed, std::uint32_t node, const DiskSpec& spec,
                                 DiskFiles& files, DiskFaults& faults, broker::Random& crash_random)
    : spec_{spec},
      files_{files},
      faults_{faults},
      random_{crash_random},
      short_random_{seed, "disk.short", node} {}

broker::Result<Bytes> OperationRunner::read(std::string_view name, std::uint64_t offset,
                                            std::uint64_t length) {
    std::optional<std::uint32_t> const inode = files_.inode_named(name);
    if (!inode) {
        return broker::fail(ErrorCode::not_found, "disk: read");
    }
    const DiskFile& file = files_.contents().at(*inode);
    if (offset > 0 && offset >= file.size) {
        return Bytes{};  // a read at the end of the file is exempt from faults
    }
    DiskStrike const strike = faults_.errors.strike(DiskWork::read, *inode, false);
    if (strike.outcome != DiskOutcome::ok) {
        faults_.errors.report(strike.elements);
        return broker::fail(ErrorCode::io_error, "disk: read");
    }
    length = std::min(length, file.size - std::min(offset, file.size));
    if (faults_.errors.any()) {
        length -= faults_.errors.cut_short(DiskErrorKind::short_read, length, short_random_);
    }
    if (faults_.damage.any() && length > 0) {
        // Copy no more than the read returns: a broker may try a large file sector by sector.
        length = std::max<std::uint64_t>(faults_.damage.readable(*inode, offset, length), 1);
    }
    Bytes content = file.read(offset, length);
    if (faults_.damage.any() && !faults_.damage.read(*inode, offset, content)) {
        return broker::fail(ErrorCode::io_error, "disk: a sector cannot be read");
    }
    return content;
}

DiskDone OperationRunner::complete(DiskOperation& op) {
    if (op.kind == Kind::read) {
        broker::Result<Bytes> content = read(op.from, op.offset, op.length);
        if (content) {
            return {op.id, DiskOutcome::ok, 0, std::move(*content)};
        }
        bool const gone = content.error().code == ErrorCode::not_found;
        return {op.id, gone ? DiskOutcome::not_found : DiskOutcome::io_error};
    }
    bool const of_file = op.kind == Kind::write || op.kind == Kind::truncate ||
                         op.kind == Kind::allocate || op.kind == Kind::sync;
    if (of_file && files_.contents().at(op.inode).refused) {
        return {op.id, DiskOutcome::no_space};
    }
    // A broker that deletes a partition may remove a file whose rename is still in flight.
    if (op.kind == Kind::rename && !files_.inode_named(op.from)) {
        return {op.id, DiskOutcome::io_error};
    }
    bool const needs_handle = of_file || op.kind == Kind::create;
    if (needs_handle && files_.contents().at(op.inode).unopened) {
        return {op.id, DiskOutcome::io_error};  // not a fault: the broker has too many open files
    }
    DiskErrors& errors = faults_.errors;
    bool const covers = op.kind == Kind::sync && covers_anything(op);
    DiskWork const work = work_of(op);
    DiskStrike const strike = errors.strike(work, op.inode, covers);
    bool const late = op.kind == Kind::sync && strike.outcome == DiskOutcome::io_error &&
                      spec_.traits.sync_failure == SyncFailure::late;
    if (late) {
        fail_pages(op.inode, op.covers, BadPages::reported_good, strike.elements.front());
        DiskOutcome const outcome = report_owed(op.inode);
        faults_.owed.owe(op.inode, strike.elements);
        return {op.id, outcome};
    }
    if (strike.outcome != DiskOutcome::ok) {
        fail(op, strike.outcome);
        errors.report(strike.elements, strike.outcome);
        return {op.id, strike.outcome};
    }
    if (spec_.capacity > 0 && !files_.space().find_space(op)) {
        if (op.is_write()) {
            std::uint64_t const choice = random_.below(3);
            write_part(op, std::min(draw_part(op, choice), files_.space().room_for(op)));
        } else {
            fail(op, DiskOutcome::no_space);
        }
        errors.report_full(work);
        return {op.id, DiskOutcome::no_space};
    }
    if (op.kind == Kind::sync) {
        return {op.id, sync(op)};
    }
    std::uint64_t missing = 0;
    if (op.is_write() && errors.any()) {
        missing = errors.cut_short(DiskErrorKind::short_write, op.data.size(), short_random_);
        op.data.resize(op.data.size() - missing);
    }
    perform(op);
    if (op.is_write() && errors.any()) {
        write_back(op.inode);
    }
    return {op.id, DiskOutcome::ok, missing};
}

void OperationRunner::perform(DiskOperation& op) {
    FileContents& contents = files_.contents();
    switch (op.kind) {
        case Kind::create:
        case Kind::rename:
        case Kind::remove:
            files_.change_name(op);
            break;
        case Kind::write:
            contents.write(op.inode, op.offset, std::move(op.data));
            if (spec_.traits.write_through) {
                contents.sync(op.inode, contents.last_sequence());
            }
            break;
        case Kind::truncate:
            contents.resize(op.inode, op.offset);
            break;
        case Kind::allocate:
            contents.allocate(op.inode, op.offset);
            break;
        case Kind::sync:
            contents.sync(op.inode, op.covers);
            if (spec_.traits.sync_commits_names) {
                files_.sync_names_of(op.inode, op.covers);
            }
            break;
        case Kind::sync_dir:
            files_.sync_names(op.covers);
            break;
        case Kind::read:
            CHECK(false);  // complete() performs it
            break;
    }
}

DiskOutcome OperationRunner::sync(DiskOperation& op) {
    if (faults_.owed.has_file(op.inode) && spec_.traits.sync_failure == SyncFailure::rolls_back) {
        files_.contents().roll_back(op.inode, op.covers);
    } else {
        perform(op);
    }
    return faults_.owed.any() ? report_owed(op.inode) : DiskOutcome::ok;
}

DiskOutcome OperationRunner::report_owed(std::uint32_t inode) {
    OwedErrors::Elements const elements = faults_.owed.take(inode);
    if (elements.empty()) {
        return DiskOutcome::ok;
    }
    faults_.errors.report(elements);
    return DiskOutcome::io_error;
}

void OperationRunner::interrupt(DiskOperation& op, const ChooseProgress& choose,
                                CrashReport& report) {
    auto const pages = static_cast<std::uint32_t>(units_in(disk_page, op.offset, op.data.size()));
    std::uint32_t const ways = op.is_sync() || op.kind == Kind::read ? 1 : 1 + std::max(pages, 1U);
    std::uint64_t const choice = choose ? choose(op, ways) : random_.below(3);
    switch (op.kind) {
        case Kind::write: {
            std::uint64_t const length = !choose ? draw_part(op, choice)
                                         : choice <= 1
                                             ? choice * op.data.size()
                                             : (choice - 1) * disk_page - op.offset % disk_page;
            write_part(op, length);
            report.uncovered_bytes += op.data.size();
            report.lost_bytes += op.data.size() - length;
            break;
        }
        case Kind::truncate:
        case Kind::allocate:
            if (choice != 0) {
                perform(op);
            }
            break;
        case Kind::create:
        case Kind::rename:
        case Kind::remove:
            // A rename is possible only after the create of its file has completed.
            if (choice != 0 && (op.kind != Kind::rename || files_.inode_named(op.from))) {
                perform(op);
            } else {
                ++report.names_lost;
            }
            break;
        case Kind::sync:
        case Kind::sync_dir:
        case Kind::read:
            break;  // the changes that an interrupted sync covered stay unsynced
    }
}

void OperationRunner::leave_in_flight(DiskOperation& op) {
    FileContents& contents = files_.contents();
    bool const grows = op.kind == Kind::allocate && contents.at(op.inode).size < op.offset;
    bool const resizes = op.kind == Kind::truncate || grows;
    if (op.is_write() || resizes) {
        contents.add_change(op.inode, resizes, op.offset, std::move(op.data));
    } else if (op.kind == Kind::create || op.kind == Kind::remove ||
               (op.kind == Kind::rename && files_.inode_named(op.from))) {
        files_.change_name(op);
    }
}

}  // namespace brokersim
