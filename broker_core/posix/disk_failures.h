// Reports failed system calls on the data directory with their reasons. A log only learns that an
// operation has failed, and takes a wrong owner of a file for damage.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace broker::posix {

class DiskFailures {
public:
    using Report = std::function<void(const std::string& line)>;

    void report_to(Report report) { report_ = std::move(report); }
    /// Reports "cannot VERB FILE: REASON" once, and for at most eight files with the same verb and
    /// reason. verb: a literal. error: errno.
    void add(std::string_view verb, std::string_view file, int error);
    /// Whether the last failure came from permissions or limits, and not from the disk.
    [[nodiscard]] bool last_was_refusal() const { return last_was_refusal_; }

private:
    Report report_;
    std::map<std::pair<std::string_view, int>, std::set<std::string>> files_;  // by verb and error
    bool last_was_refusal_ = false;
};

}  // namespace broker::posix
