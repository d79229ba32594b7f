// R29.full: a broker starts on a disk that another program has filled, because it has kept a
// reserve.
#include "sim/drills/directory_edits.h"
#include "sim/drills/operator.h"

namespace brokersim {

void start_on_full_disk(Operator& op) {
    if (!op.flags().tuning.wal.preallocate) {
        return;  // the log takes its space write by write, and none from the reserve
    }
    constexpr std::uint64_t capacity = std::uint64_t{1} << 32U;
    op.host().files().space().limit(capacity);
    if (!op.start(op.directory(), op.flags()) || !op.recover()) {
        return;
    }
    broker::server::Manifest const manifest = op.host().server().manifest();
    DiskImage files = op.stop();
    if (op.coin()) {
        op.tell("the directory is of the second release");
        write_second_release(files, manifest);
    }
    op.tell("another program fills the disk");
    op.host().load(files);
    op.host().files().space().fill_up();
    bool const serves = op.cluster.start(op.plan.target, op.flags()) && op.recover();
    op.tell_log();
    op.expect(serves, "R29.full", "does not start, although it had space for a reserve");
}

}  // namespace brokersim
