// SQLite as a system: a log on one node, with one row and one transaction for each value.
#include "sim/systems/sqlite/vfs.h"

#include <array>
#include <format>
#include <utility>

namespace sqlite {
namespace {

class Log final : public sys::Process {
public:
    explicit Log(sys::Machine& machine) : machine_{machine}, vfs_{machine} {
        constexpr std::array modes = {"delete", "truncate", "persist", "wal", "memory"};
        auto const mode = static_cast<std::size_t>(machine.setting("journal_mode"));
        bool const syncs = machine.setting("syncs_at_start") != 0;
        if (syncs && !(sync_journal() && rewrite_wal())) {
            machine.exit("it cannot sync its journal");
        }
        sqlite3_open_v2("log.db", &database_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE,
                        vfs_.name());
        execute(std::format(
            "PRAGMA locking_mode = {}; PRAGMA page_size = {}; PRAGMA synchronous = {};"
            "PRAGMA journal_mode = {}; PRAGMA wal_autocheckpoint = {};"
            "PRAGMA temp_store = memory;"
            "CREATE TABLE IF NOT EXISTS log (id INTEGER PRIMARY KEY, value TEXT)",
            mode == 3 ? "exclusive" : "normal", machine.setting("page_size"),
            machine.setting("synchronous"), modes.at(mode), machine.setting("wal_autocheckpoint")));
        // The last process may have left a transaction that is visible and not durable. One more
        // commit syncs it.
        if (syncs) {
            execute(std::format("PRAGMA user_version = {}", machine.random(INT32_MAX)));
        }
    }
    ~Log() override { sqlite3_close(database_); }

    void append(std::string value, sys::AppendDone done) override {
        if (execute(std::format("INSERT INTO log (value) VALUES ('{}')", value))) {
            done(static_cast<std::uint64_t>(sqlite3_last_insert_rowid(database_)));
        }
    }

    void read(std::uint64_t from, sys::ReadDone done) override {
        std::vector<sys::Record> records;
        if (execute(
                std::format("SELECT id, value FROM log WHERE id >= {} ORDER BY id LIMIT 100", from),
                &records)) {
            done(std::move(records));
        }
    }

    bool stop() override {
        sqlite3_close(std::exchange(database_, nullptr));  // which checkpoints a WAL
        return true;
    }

private:
    /// The last process may have ended its journal without a sync. SQLite would write the next one
    /// over it, and a power loss could then leave a mix of both that counts as a hot journal.
    bool sync_journal() {
        sys::DiskResult<> const synced = machine_.disk().sync("log.db-journal");
        return synced || synced.error() == sys::DiskError::not_found;
    }

    /// Frames whose sync has failed are visible, and no later sync stores them. A checkpoint would
    /// copy them into the database, which a power loss could then leave half written for good.
    bool rewrite_wal() {
        sys::Disk& disk = machine_.disk();
        sys::DiskResult<std::string> const frames = disk.read("log.db-wal");
        if (!frames) {
            return frames.error() == sys::DiskError::not_found;
        }
        return frames->empty() || (disk.create("wal.tmp") && disk.write("wal.tmp", 0, *frames) &&
                                   disk.sync("wal.tmp") && disk.rename("wal.tmp", "log.db-wal") &&
                                   disk.sync_directory());
    }

    /// After an error the process exits, because it cannot tell which of its rows are durable.
    bool execute(const std::string& sql, std::vector<sys::Record>* rows = nullptr) {
        auto const add_row = [](void* to, int /*count*/, char** columns, char** /*names*/) {
            static_cast<std::vector<sys::Record>*>(to)->push_back(
                {std::stoull(columns[0]), columns[1] == nullptr ? "" : columns[1]});
            return SQLITE_OK;
        };
        int const status = sqlite3_exec(database_, sql.c_str(),
                                        rows == nullptr ? nullptr : +add_row, rows, nullptr);
        if (status == SQLITE_CORRUPT || status == SQLITE_NOTADB) {
            machine_.broken("database_is_whole", sqlite3_errmsg(database_));
        }
        if (status != SQLITE_OK) {
            machine_.exit(sqlite3_errmsg(database_));
        }
        return status == SQLITE_OK;
    }

    sys::Machine& machine_;
    Vfs vfs_;
    sqlite3* database_ = nullptr;
};

}  // namespace
}  // namespace sqlite

brokersim::sys::Description brokersim_system() {
    using enum brokersim::sys::Setting::Type;
    return {
        .name = "sqlite",
        .start =
            [](brokersim::sys::Machine& machine) { return std::make_unique<sqlite::Log>(machine); },
        .nodes_max = 1,
        .settings = {
            {.name = "journal_mode", .type = word, .words = "delete truncate persist wal memory"},
            {.name = "synchronous", .type = word, .fallback = 3, .words = "off normal full extra"},
            {"page_size", size, 4096, 512, 65536},
            {"wal_autocheckpoint", integer, 1000, 1, 1'000'000},
            {"syncs_at_start", flag, 1}}};
}
