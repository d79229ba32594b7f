// A failure that lasts must not fill the broker's log.
#include "broker_core/posix/disk_failures.h"

#include <fmt/core.h>

#include <cerrno>
#include <system_error>

namespace broker::posix {

void DiskFailures::add(std::string_view verb, std::string_view file, int error) {
    constexpr std::size_t files_max = 8;
    last_was_refusal_ = error == EACCES || error == EPERM || error == EMFILE || error == ENFILE;
    std::set<std::string>& files = files_[{verb, error}];
    if (report_ && files.size() < files_max && files.emplace(file).second) {
        report_(
            fmt::format("cannot {} {}: {}", verb, file, std::generic_category().message(error)));
    }
}

}  // namespace broker::posix
