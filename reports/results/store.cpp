// SQLite takes the columns of its two tables from the result lines.
#include "reports/results/store.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <memory>
#include <ranges>
#include <sqlite3.h>
#include <unistd.h>

namespace brokersim::reports {
namespace {

using Columns = std::initializer_list<std::string_view>;

/// A table whose columns have the names of members of the lines.
template <class Results>
bool add_table(sqlite3* database, const char* name, const char* key, Columns columns,
               const Results& results) {
    std::vector<std::string> values;
    for (std::string_view const column : columns) {
        values.push_back(
            fmt::format("coalesce(?1 ->> '{}', '')", column.substr(0, column.find(' '))));
    }
    std::string const create = fmt::format("CREATE TABLE {} ({}, PRIMARY KEY ({})) WITHOUT ROWID",
                                           name, fmt::join(columns, ", "), key);
    std::string const insert =
        fmt::format("INSERT INTO {} VALUES ({})", name, fmt::join(values, ", "));
    sqlite3_stmt* row = nullptr;
    bool ok = sqlite3_exec(database, create.c_str(), nullptr, nullptr, nullptr) == SQLITE_OK &&
              sqlite3_prepare_v2(database, insert.c_str(), -1, &row, nullptr) == SQLITE_OK;
    for (const auto& result : results) {
        ok =
            ok &&
            sqlite3_bind_text(row, 1, to_json(result).c_str(), -1, SQLITE_TRANSIENT) == SQLITE_OK &&
            sqlite3_step(row) == SQLITE_DONE && sqlite3_reset(row) == SQLITE_OK;
    }
    return sqlite3_finalize(row) == SQLITE_OK && ok;
}

/// Writes a new file. Returns an error text, or "".
std::string write_new(const std::string& path, const Merge& merge) {
    sqlite3* raw = nullptr;
    int const opened = sqlite3_open(path.c_str(), &raw);
    std::unique_ptr<sqlite3, decltype(&sqlite3_close)> const database{raw, sqlite3_close};
    auto const run = [&](const char* sql) {
        return sqlite3_exec(raw, sql, nullptr, nullptr, nullptr) == SQLITE_OK;
    };
    Columns const of_chunk = {"chunk INTEGER", "scenario TEXT",  "scenario_hash TEXT",
                              "mutant TEXT",   "seeds INTEGER",  "pass INTEGER",
                              "fail INTEGER",  "void INTEGER",   "inconclusive INTEGER",
                              "fold TEXT",     "events INTEGER", "virtual_ns INTEGER",
                              "acked INTEGER", "asked INTEGER",  "never_sent INTEGER"};
    Columns const of_seed = {"k INTEGER",          "scenario_hash TEXT", "scenario TEXT",
                             "mutant TEXT",        "seed TEXT",          "verdict TEXT",
                             "signature TEXT",     "summary TEXT",       "trace_hash TEXT",
                             "events INTEGER",     "acked INTEGER",      "lost INTEGER",
                             "duplicated INTEGER", "variation TEXT"};
    bool const ok =
        opened == SQLITE_OK && run("BEGIN IMMEDIATE") &&
        add_table(raw, "chunk", "chunk", of_chunk, std::views::values(merge.chunks())) &&
        add_table(raw, "seed", "k, scenario_hash", of_seed, merge.seeds()) &&
        run("CREATE INDEX seed_by_signature ON seed (signature, events); COMMIT");
    return ok ? "" : fmt::format("{}: {}", path, sqlite3_errmsg(raw));
}

}  // namespace

std::string write_store(const std::string& path, const Merge& merge) {
    // Writes a temporary file first, so that no rows of an older store remain. Its name is unique
    // to this process, because shards of a campaign may write at the same time.
    auto const now = std::chrono::steady_clock::now().time_since_epoch().count();
    std::string const beside = fmt::format("{}.{:x}.{:x}.part", path, getpid(), now);
    std::remove(beside.c_str());
    std::string const error = write_new(beside, merge);
    if (!error.empty() || std::rename(beside.c_str(), path.c_str()) != 0) {
        std::remove(beside.c_str());
        return error.empty() ? path + " cannot be replaced" : error;
    }
    return "";
}

}  // namespace brokersim::reports
