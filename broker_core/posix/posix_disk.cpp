// System calls, and the meaning of their errors for a log.
#include "broker_core/posix/posix_disk.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "broker_core/posix/system_calls.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <dirent.h>
#include <fcntl.h>
#include <fstream>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace broker::posix {
namespace {

constexpr char private_prefix = '+';
constexpr mode_t file_mode = 0644;

int error_of(int result) {
    return result < 0 ? errno : 0;
}

bool lacks_space(int error) {
    return error == ENOSPC || error == EDQUOT;
}

DiskOutcome outcome_of(int error) {
    if (error == 0) {
        return DiskOutcome::ok;
    }
    return lacks_space(error) ? DiskOutcome::no_space : DiskOutcome::io_error;
}

/// Whether this is a valid name in env/disk.h: [a-z0-9.-]{1,64}, except "." and "..".
bool is_name(std::string_view name) {
    constexpr std::size_t name_bytes_max = 64;
    bool const legal = std::all_of(name.begin(), name.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-';
    });
    return legal && !name.empty() && name.size() <= name_bytes_max && name != "." && name != "..";
}

}  // namespace

Result<std::unique_ptr<PosixDisk>> PosixDisk::open(std::string directory) {
    int const descriptor = uninterrupted(
        [&] { return ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); });
    if (descriptor < 0) {
        return fail(errno == ENOENT ? ErrorCode::not_found : ErrorCode::io_error,
                    "disk: open directory");
    }
    std::unique_ptr<PosixDisk> disk{new PosixDisk{std::move(directory), descriptor}};
    if (uninterrupted([&] { return ::flock(descriptor, LOCK_EX | LOCK_NB); }) != 0) {
        return errno == EWOULDBLOCK
                   ? fail(ErrorCode::busy, "disk: another process uses the directory")
                   : fail(ErrorCode::io_error, "disk: the directory cannot be locked");
    }
    disk->remove_private_names();
    return disk;
}

PosixDisk::~PosixDisk() {
    ::close(directory_descriptor_);
}

std::uint64_t PosixDisk::boot_id() {
    std::ifstream file{"/proc/sys/kernel/random/boot_id"};
    std::string id;
    return std::getline(file, id) ? hash_text(id) | 1U : 0;
}

std::vector<std::string> PosixDisk::all_names() const {
    std::vector<std::string> names;
    DIR* const stream = ::opendir(directory_.c_str());
    int error = stream == nullptr ? errno : 0;
    while (stream != nullptr) {
        errno = 0;
        const dirent* const row = ::readdir(stream);
        if (row == nullptr) {
            error = errno;
            ::closedir(stream);
            break;
        }
        names.emplace_back(row->d_name);
    }
    if (error != 0) {  // with an incomplete list, a partition would pass for a new one
        throw std::system_error{error, std::generic_category(), "cannot list " + directory_};
    }
    std::sort(names.begin(), names.end());
    return names;
}

void PosixDisk::remove_private_names() {
    for (const std::string& name : all_names()) {
        if (name.front() == private_prefix) {
            ::unlinkat(directory_descriptor_, name.c_str(), 0);
        }
    }
}

std::vector<std::string> PosixDisk::list() {
    std::vector<std::string> names = all_names();
    std::erase_if(names, [](const std::string& name) { return !is_name(name); });
    listed_ = names;
    return names;
}

std::vector<std::string> PosixDisk::list_with_prefix(std::string_view prefix) {
    if (!listed_) {
        (void)list();
    }
    auto const first = std::ranges::lower_bound(*listed_, prefix);
    auto const is_other = [&](const std::string& name) { return !name.starts_with(prefix); };
    return {first, std::find_if(first, listed_->end(), is_other)};
}

Result<Bytes> PosixDisk::read(std::string_view name, std::uint64_t offset) {
    // A reader that knows where the unwritten end begins does not ask for it.
    std::uint64_t const end = unwritten_end(name).begin;
    return read_bytes(name, offset, offset < end ? end - offset : UINT64_MAX);
}

UnwrittenEnd PosixDisk::unwritten_end(std::string_view name) {
    CHECK(is_name(name));
    std::string const path{name};
    int const descriptor = uninterrupted(
        [&] { return ::openat(directory_descriptor_, path.c_str(), O_RDONLY | O_CLOEXEC); });
    if (descriptor < 0) {
        return {};  // the read reports it
    }
    Closer const closer{descriptor};
    off_t const size = ::lseek(descriptor, 0, SEEK_END);
    off_t end = 0;
    while (end >= 0 && end < size) {
        off_t const data = ::lseek(descriptor, end, SEEK_DATA);
        if (data < 0 && errno == ENXIO) {  // no data behind this place
            return UnwrittenEnd{static_cast<std::uint64_t>(end),
                                static_cast<std::uint64_t>(size - end)};
        }
        end = data < 0 ? data : ::lseek(descriptor, data, SEEK_HOLE);
    }
    return {};  // there is none, or the file system cannot tell
}

void PosixDisk::read(OpId op, std::string_view name, std::uint64_t offset, std::uint64_t length) {
    CHECK(is_name(name));
    pending_.push_back(Op{op, Kind::read, {}, offset, {}, std::string{name}, {}, length});
}

Result<Bytes> PosixDisk::read_bytes(std::string_view name, std::uint64_t offset,
                                    std::uint64_t length) {
    CHECK(is_name(name));
    std::string const path{name};
    int const descriptor = uninterrupted(
        [&] { return ::openat(directory_descriptor_, path.c_str(), O_RDONLY | O_CLOEXEC); });
    auto const unreadable = [&](int error) {
        failures_.add("read", name, error);
        return fail(ErrorCode::io_error, "disk: read");
    };
    if (descriptor < 0) {
        return errno == ENOENT ? fail(ErrorCode::not_found, "disk: read") : unreadable(errno);
    }
    Closer const closer{descriptor};
    struct stat status{};
    if (::fstat(descriptor, &status) != 0) {
        return unreadable(errno);
    }
    auto const size = static_cast<std::uint64_t>(status.st_size);
    Bytes content(static_cast<std::size_t>(std::min(length, size - std::min(offset, size))));
    std::size_t done = 0;
    while (done < content.size()) {
        ssize_t const got = uninterrupted([&] {
            return ::pread(descriptor, content.data() + done, content.size() - done,
                           static_cast<off_t>(offset + done));
        });
        if (got <= 0 && done > 0) {
            content.resize(done);  // the next read reports the error
            break;
        }
        if (got <= 0) {
            return unreadable(got < 0 ? errno : ENODATA);  // or the file became shorter
        }
        done += static_cast<std::size_t>(got);
    }
    return content;
}

void PosixDisk::release_zeros(std::string_view name, std::uint64_t offset) {
    CHECK(is_name(name));
    std::string const path{name};
    int const descriptor = uninterrupted(
        [&] { return ::openat(directory_descriptor_, path.c_str(), O_WRONLY | O_CLOEXEC); });
    if (descriptor < 0) {
        return;
    }
    Closer const closer{descriptor};
    auto const begin = static_cast<off_t>(offset);
    if (off_t const end = ::lseek(descriptor, 0, SEEK_END); end > begin) {
        (void)::fallocate(descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, begin,
                          end - begin);
    }
}

void PosixDisk::drop_cached(std::string_view name) {
    CHECK(is_name(name));
    std::string const path{name};
    int const descriptor = uninterrupted(
        [&] { return ::openat(directory_descriptor_, path.c_str(), O_RDONLY | O_CLOEXEC); });
    if (descriptor < 0) {
        return;  // the next read reports it
    }
    Closer const closer{descriptor};
    // The kernel keeps pages that are not written yet. An error of this sync is no secret: the
    // descriptor that wrote the pages reports it, too (Linux, since 4.13).
    (void)::fdatasync(descriptor);
    (void)::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
}

FileHandle PosixDisk::create(OpId op, std::string_view name) {
    CHECK(is_name(name));
    OpenFiles::File file;
    // The file exists at once, under a private name: writes may be submitted, and may complete,
    // before the create does.
    ++created_;
    file.private_name = fmt::format("{}{}", private_prefix, created_);
    unsigned attempt = 0;
    do {
        file.descriptor = uninterrupted([&] {
            return ::openat(directory_descriptor_, file.private_name.c_str(),
                            O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, file_mode);
        });
        file.error = error_of(file.descriptor);
    } while (lacks_space(file.error) && reserve_.release(attempt++));
    FileHandle const handle = files_.add(std::move(file));
    submit(Op{op, Kind::create, handle, 0, {}, std::string{name}, {}});
    return handle;
}

FileHandle PosixDisk::reopen(std::string_view name) {
    CHECK(is_name(name));
    std::string const path{name};
    OpenFiles::File file;
    file.descriptor = uninterrupted(
        [&] { return ::openat(directory_descriptor_, path.c_str(), O_RDWR | O_CLOEXEC); });
    file.error = error_of(file.descriptor);
    if (file.error != 0) {
        failures_.add("open", name, file.error);
    }
    return files_.add(std::move(file));
}

void PosixDisk::submit(Op op) {
    files_.begin_operation(op.file);
    pending_bytes_ += op.data.size();
    pending_.push_back(std::move(op));
}

void PosixDisk::write(OpId op, FileHandle file, std::uint64_t offset, ByteSpan data) {
    submit(Op{op, Kind::write, file, offset, Bytes{data.begin(), data.end()}, {}, {}});
}

void PosixDisk::truncate(OpId op, FileHandle file, std::uint64_t size) {
    submit(Op{op, Kind::truncate, file, size, {}, {}, {}});
}

void PosixDisk::allocate(OpId op, FileHandle file, std::uint64_t size) {
    submit(Op{op, Kind::allocate, file, size, {}, {}, {}});
}

void PosixDisk::sync(OpId op, FileHandle file) {
    submit(Op{op, Kind::sync, file, 0, {}, {}, {}});
}

void PosixDisk::rename(OpId op, std::string_view from, std::string_view to) {
    CHECK(is_name(from));
    CHECK(is_name(to));
    pending_.push_back(Op{op, Kind::rename, {}, 0, {}, std::string{from}, std::string{to}});
}

void PosixDisk::remove(OpId op, std::string_view name) {
    CHECK(is_name(name));
    pending_.push_back(Op{op, Kind::remove, {}, 0, {}, std::string{name}, {}});
}

void PosixDisk::sync_dir(OpId op) {
    pending_.push_back(Op{op, Kind::sync_dir, {}, 0, {}, {}, {}});
}

void PosixDisk::set_removals_aside() {
    while (!pending_.empty() && pending_.front().kind == Kind::remove) {
        overtaken_names_.insert(pending_.front().from);
        overtaken_.push_back(std::move(pending_.front()));
        pending_.pop_front();
    }
}

std::size_t PosixDisk::oldest_urgent() {
    set_removals_aside();
    if (pending_.empty()) {
        return overtaken_.size();
    }
    const Op& urgent = pending_.front();
    if (!overtaken_names_.contains(urgent.from) && !overtaken_names_.contains(urgent.to)) {
        return overtaken_.size();
    }
    auto const first = std::ranges::find_if(overtaken_, [&](const Op& removal) {
        return removal.from == urgent.from || removal.from == urgent.to;
    });
    return static_cast<std::size_t>(first - overtaken_.begin());
}

PosixDisk::Op PosixDisk::take(std::size_t place) {
    CHECK(place < pending());
    bool const is_overtaken = place < overtaken_.size();
    std::deque<Op>& queue = is_overtaken ? overtaken_ : pending_;
    auto const at = queue.begin() +
                    static_cast<std::ptrdiff_t>(is_overtaken ? place : place - overtaken_.size());
    Op op = std::move(*at);
    queue.erase(at);
    if (is_overtaken) {
        overtaken_names_.erase(overtaken_names_.find(op.from));
    }
    pending_bytes_ -= op.data.size();
    return op;
}

DiskDone PosixDisk::complete(std::size_t place) {
    Op const op = take(place);
    if (op.kind == Kind::read) {
        Result<Bytes> content = read_bytes(op.from, op.offset, op.length);
        if (content) {
            return DiskDone{op.id, DiskOutcome::ok, 0, std::move(*content)};
        }
        bool const gone = content.error().code == ErrorCode::not_found;
        return DiskDone{op.id, gone ? DiskOutcome::not_found : DiskOutcome::io_error};
    }
    if (op.kind == Kind::create || op.kind == Kind::rename || op.kind == Kind::remove) {
        listed_.reset();
    }
    int const error = op.error ? *op.error : perform_with_removals(op, place);
    DiskDone const done{op.id, outcome_of(error)};
    if (done.outcome == DiskOutcome::io_error) {
        report(op, error);
    }
    if (op.file != FileHandle{}) {
        files_.end_operation(op.file);
    }
    return done;
}

void PosixDisk::report(const Op& op, int error) {
    constexpr std::array verbs = {"create", "write",  "truncate", "allocate", "sync",
                                  "rename", "remove", "sync",     "read"};
    static_assert(verbs.size() == static_cast<std::size_t>(Kind::read) + 1);
    std::string const unnamed = op.kind == Kind::sync_dir ? directory_ : "a file in " + directory_;
    failures_.add(verbs[static_cast<std::size_t>(op.kind)], op.from.empty() ? unnamed : op.from,
                  error);
}

std::uint64_t PosixDisk::spare_reserve_bytes() const {
    std::uint64_t spare = reserve_.spare_bytes();
    for (const Op& op : pending_) {
        if (op.kind == Kind::allocate && files_.at(op.file).essential) {
            spare -= std::min(spare, op.offset);
        }
    }
    return spare;
}

int PosixDisk::perform_with_removals(const Op& op, std::size_t overtaken) {
    int error = perform_with_reserve(op);
    bool const is_repeatable = op.kind != Kind::sync && op.kind != Kind::sync_dir &&
                               (op.file == FileHandle{} || files_.at(op.file).error == 0);
    constexpr unsigned removals_max = 16;  // each may block the event loop for milliseconds
    unsigned left = is_repeatable ? removals_max : 0;
    // Only the leading removals: a later one may depend on an operation before it.
    set_removals_aside();
    overtaken = std::min(overtaken, overtaken_.size());
    for (std::size_t place = 0; place < overtaken && left > 0 && lacks_space(error); ++place) {
        Op& earlier = overtaken_[place];
        if (!earlier.error) {
            --left;
            earlier.error = perform(earlier);
            listed_.reset();
            error = perform_with_reserve(op);
        }
    }
    return error;
}

int PosixDisk::perform_with_reserve(const Op& op) {
    bool const is_essential = op.kind == Kind::create || op.kind == Kind::rename ||
                              (op.file != FileHandle{} && files_.at(op.file).essential);
    if (op.kind == Kind::allocate && !is_essential) {
        reserve_.fill();  // before records get space
    }
    if (op.kind == Kind::write && !is_essential) {
        reserve_.note_write(op.data.size());
    }
    int error = perform(op);
    unsigned attempt = 0;
    std::uint64_t const needed_bytes = op.kind == Kind::allocate ? op.offset : 0;
    // A sync is never repeated. Its caller writes the file again, and finds the released space.
    while (is_essential && lacks_space(error) && reserve_.release(attempt++, needed_bytes) &&
           op.kind != Kind::sync) {
        error = perform(op);
    }
    return error;
}

int PosixDisk::perform(const Op& op) {
    switch (op.kind) {
        case Kind::rename:
            return error_of(::renameat(directory_descriptor_, op.from.c_str(),
                                       directory_descriptor_, op.to.c_str()));
        case Kind::remove: {
            // A missing file counts as removed: the removal may have happened before a crash.
            int const error = error_of(::unlinkat(directory_descriptor_, op.from.c_str(), 0));
            return error == ENOENT ? 0 : error;
        }
        case Kind::sync_dir:
            return error_of(::fsync(directory_descriptor_));
        case Kind::read:
            CHECK(false);  // handled by complete()
            break;
        case Kind::create:
        case Kind::write:
        case Kind::truncate:
        case Kind::allocate:
        case Kind::sync:
            break;
    }
    return perform_on_file(op);
}

int PosixDisk::perform_on_file(const Op& op) {
    OpenFiles::File& file = files_.at(op.file);
    if (file.error != 0) {
        return file.error;
    }
    if (op.kind == Kind::create) {
        int const error = error_of(::renameat(directory_descriptor_, file.private_name.c_str(),
                                              directory_descriptor_, op.from.c_str()));
        if (error == 0) {
            file.private_name.clear();
        }
        return error;
    }
    if (op.kind == Kind::write) {
        return write_all(file.descriptor, op.offset, op.data);
    }
    if (op.kind == Kind::truncate) {
        return error_of(uninterrupted(
            [&] { return ::ftruncate(file.descriptor, static_cast<off_t>(op.offset)); }));
    }
    if (op.kind == Kind::allocate) {
        return allocate_all(file.descriptor, static_cast<off_t>(op.offset));
    }
    return error_of(::fsync(file.descriptor));  // never retried: see the header
}

}  // namespace broker::posix
