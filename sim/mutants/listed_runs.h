// ListedRuns: the runs of one campaign of a search (search/run_list.h), from a file, or from a
// child process that searches only as far as it is asked.
#pragma once

#include "sim/process/subprocess.h"
#include "sim/search/run_list.h"

#include <cstdint>
#include <deque>
#include <expected>
#include <memory>
#include <string>

namespace brokersim {

class ListedRuns {
public:
    /// The error is a message for the user.
    static std::expected<ListedRuns, std::string> read(const std::string& path);
    /// search: prints the list. It starts when the first run is asked for.
    explicit ListedRuns(Program search) : search_{std::move(search)} {}

    /// Waits for the run with this index; nullptr: the list ends before it.
    [[nodiscard]] const ListedRun* at(std::uint64_t index);
    /// Whether the search has ended with an error, so that the list is too short.
    [[nodiscard]] bool has_failed() const { return has_failed_; }

private:
    ListedRuns() = default;

    Program search_;  // without a path: the list is complete
    std::unique_ptr<Subprocess> child_;
    std::string unread_;
    std::deque<ListedRun> runs_;
    bool has_failed_ = false;
};

}  // namespace brokersim
