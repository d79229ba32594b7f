// Vfs: SQLite's file system on a simulated machine. It syncs where SQLite's own "unix" one does.
//
// It has no locks and no shared memory, so one connection must use it, in exclusive locking mode if
// it has a WAL.
#pragma once

#include "sim/systems/system.h"

#include <sqlite3.h>
#include <string>

namespace sqlite {

namespace sys = brokersim::sys;

class Vfs {
public:
    /// Registers it under a name of its own.
    explicit Vfs(sys::Machine& machine);
    Vfs(const Vfs&) = delete;
    Vfs& operator=(const Vfs&) = delete;
    ~Vfs() { sqlite3_vfs_unregister(&vfs_); }

    [[nodiscard]] const char* name() const { return name_.c_str(); }

private:
    std::string name_;
    sqlite3_vfs vfs_;
};

}  // namespace sqlite
