// Time in UTC: logs of several machines can be merged by sorting them.
#include "broker_core/posix/log.h"

#include <chrono>
#include <cstdio>
#include <ctime>

namespace broker::posix {

void StderrLog::write(std::string_view text) {
    auto const now = std::chrono::system_clock::now();
    std::time_t const seconds = std::chrono::system_clock::to_time_t(now);
    auto const ms = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch());
    std::tm utc{};
    ::gmtime_r(&seconds, &utc);
    std::string const line = fmt::format(
        "{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z n{}: {}\n", utc.tm_year + 1900, utc.tm_mon + 1,
        utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec, ms.count() % 1000, broker_, text);
    std::fwrite(line.data(), 1, line.size(), stderr);
}

}  // namespace broker::posix
