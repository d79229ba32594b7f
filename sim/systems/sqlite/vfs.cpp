// Each method of a file is one blocking call of the disk.
#include "sim/systems/sqlite/vfs.h"

#include <algorithm>
#include <format>
#include <span>
#include <utility>

namespace sqlite {
namespace {

struct File : sqlite3_file {
    sys::Disk* disk;
    const char* name;     // SQLite keeps it until the file is closed
    bool is_new_journal;  // its first sync also syncs the directory
};

File& of(sqlite3_file* file) {
    return *static_cast<File*>(file);
}

sys::Machine& machine_of(sqlite3_vfs* vfs) {
    return *static_cast<sys::Machine*>(vfs->pAppData);
}

template <class Value>
int status_of(const sys::DiskResult<Value>& result, int error) {
    return result ? SQLITE_OK : result.error() == sys::DiskError::no_space ? SQLITE_FULL : error;
}

int read_file(sqlite3_file* file, void* buffer, int length, sqlite3_int64 offset) {
    std::span const to{static_cast<char*>(buffer), static_cast<std::size_t>(length)};
    auto const read =
        of(file).disk->read(of(file).name, static_cast<std::uint64_t>(offset), to.size());
    if (!read) {
        return SQLITE_IOERR_READ;
    }
    std::fill(std::ranges::copy(*read, to.begin()).out, to.end(), '\0');
    return read->size() < to.size() ? SQLITE_IOERR_SHORT_READ : SQLITE_OK;
}

int write_file(sqlite3_file* file, const void* bytes, int length, sqlite3_int64 offset) {
    std::string_view const data{static_cast<const char*>(bytes), static_cast<std::size_t>(length)};
    return status_of(of(file).disk->write(of(file).name, static_cast<std::uint64_t>(offset), data),
                     SQLITE_IOERR_WRITE);
}

int truncate_file(sqlite3_file* file, sqlite3_int64 size) {
    return status_of(of(file).disk->truncate(of(file).name, static_cast<std::uint64_t>(size)),
                     SQLITE_IOERR_TRUNCATE);
}

int sync_file(sqlite3_file* file, int /*flags*/) {
    int const status = status_of(of(file).disk->sync(of(file).name), SQLITE_IOERR_FSYNC);
    return status == SQLITE_OK && std::exchange(of(file).is_new_journal, false)
               ? status_of(of(file).disk->sync_directory(), SQLITE_IOERR_DIR_FSYNC)
               : status;
}

int size_of_file(sqlite3_file* file, sqlite3_int64* size) {
    auto const found = of(file).disk->size(of(file).name);
    *size = static_cast<sqlite3_int64>(found.value_or(0));
    return status_of(found, SQLITE_IOERR_FSTAT);
}

constexpr sqlite3_io_methods methods{
    .iVersion = 1,
    .xClose = [](sqlite3_file*) { return SQLITE_OK; },
    .xRead = &read_file,
    .xWrite = &write_file,
    .xTruncate = &truncate_file,
    .xSync = &sync_file,
    .xFileSize = &size_of_file,
    .xLock = [](sqlite3_file*, int) { return SQLITE_OK; },
    .xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; },
    .xCheckReservedLock = [](sqlite3_file*, int* is_held) { return *is_held = SQLITE_OK; },
    .xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; },
    .xSectorSize = [](sqlite3_file*) { return 4096; },
    .xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }};

int open_file(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* granted) {
    sys::Disk& disk = machine_of(vfs).disk();
    bool const creates = (flags & SQLITE_OPEN_CREATE) != 0;
    file->pMethods = nullptr;
    if (name == nullptr || !(disk.size(name) || (creates && disk.create(name)))) {
        return SQLITE_CANTOPEN;
    }
    of(file) = {{&methods},
                &disk,
                name,
                creates && (flags & (SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_WAL)) != 0};
    if (granted != nullptr) {
        *granted = flags;
    }
    return SQLITE_OK;
}

int delete_file(sqlite3_vfs* vfs, const char* name, int syncs_directory) {
    sys::Disk& disk = machine_of(vfs).disk();
    if (auto const removed = disk.remove(name); !removed) {
        return removed.error() == sys::DiskError::not_found ? SQLITE_IOERR_DELETE_NOENT
                                                            : SQLITE_IOERR_DELETE;
    }
    return syncs_directory == 0 ? SQLITE_OK
                                : status_of(disk.sync_directory(), SQLITE_IOERR_DIR_FSYNC);
}

int access_file(sqlite3_vfs* vfs, const char* name, int /*flags*/, int* exists) {
    *exists = machine_of(vfs).disk().size(name).value_or(0) > 0 ? 1 : 0;  // as "unix" answers
    return SQLITE_OK;
}

int full_name(sqlite3_vfs* /*vfs*/, const char* name, int size, char* full) {
    sqlite3_snprintf(size, full, "%s", name);
    return SQLITE_OK;
}

}  // namespace

Vfs::Vfs(sys::Machine& machine)
    : name_{std::format("brokersim-{}", static_cast<void*>(this))},
      vfs_{.iVersion = 1,
           .szOsFile = sizeof(File),
           .mxPathname = 64,
           .zName = name_.c_str(),
           .pAppData = &machine,
           .xOpen = &open_file,
           .xDelete = &delete_file,
           .xAccess = &access_file,
           .xFullPathname = &full_name} {
    sqlite3_vfs_register(&vfs_, 0);
    // SQLite draws the salts of its journals from a global generator.
    sqlite3_test_control(SQLITE_TESTCTRL_PRNG_SEED, static_cast<int>(1 + machine.random(INT32_MAX)),
                         nullptr);
}

}  // namespace sqlite
