// Describes the recovery of a log, for the trace and for reports.
#include "sim/world.h"

#include <fmt/core.h>

namespace brokersim {

std::string recovery_text(const Recovery& recovery) {
    const broker::wal::RecoveryReport& report = recovery.report;
    return fmt::format(
        "n{}/{} {} recovered: {} frames kept, {} written again, {} bytes cut, {} "
        "files refused{}",
        recovery.node, recovery.incarnation, recovery.partition, report.frames_kept,
        report.frames_copied, report.bytes_cut, report.files_refused,
        report.damaged      ? ", damaged"
        : report.clean_stop ? ", after a clean stop"
                            : "");
}

}  // namespace brokersim
