// The fault catalogue: one row per kind of real-world fault that a scenario can name in `covers`.
#include "scenarios/src/format/catalogue.h"

#include <array>

namespace brokersim {
namespace {

constexpr std::array faults_of_the_world = {
    FaultRow{"FD-01", "power loss: any part of the unsynced data survives"},
    FaultRow{"FD-02",
             "a power loss tears a group of writes: each batch is kept or dropped as a whole"},
    FaultRow{"FD-03", "a power loss keeps a later frame and drops an earlier one"},
    FaultRow{"FD-04",
             "after a power loss a file has its new size without the data, or the data without the "
             "size"},
    FaultRow{"FD-05",
             "a process crashes between any two I/O operations, and its page cache survives"},
    FaultRow{"FD-06", "a broker serves from its page cache and then loses power"},
    FaultRow{"FD-07", "a power loss undoes the creation, renaming or removal of a file"},
    FaultRow{"FD-08", "a sync fails"},
    FaultRow{"FD-09", "a sync fails, and only the next one reports the error"},
    FaultRow{"FD-10", "a write fails"},
    FaultRow{"FD-11", "a short write"},
    FaultRow{"FD-12", "a short read"},
    FaultRow{"FD-13", "the disk is full during a write, a sync, a create or a rename"},
    FaultRow{"FD-14", "a file cannot be read"},
    FaultRow{"FD-15", "bit rot in any part of the stored data"},
    FaultRow{"FD-16", "a read returns wrong data once"},
    FaultRow{"FD-17", "bit rot in a file that can be rebuilt from the log"},
    FaultRow{"FD-18", "a misdirected write: it lands in the wrong place"},
    FaultRow{"FD-19", "a read returns data from the wrong place, or older data, once"},
    FaultRow{"FD-20",
             "a synced write never reaches the disk, in the middle of a log or at its end"},
    FaultRow{"FD-21", "syncs report success without storing anything, and then power is lost"},
    FaultRow{"FD-22", "a machine restarts with an older state of its disk, or an empty disk"},
    FaultRow{"FD-23", "the stored term and vote are unreadable"},
    FaultRow{"FD-24", "a disk stalls, or is slow"},
    FaultRow{"FD-25", "a graceful stop in the middle of a group commit"},
    FaultRow{"FD-26", "a create, a rename, a removal, a resize or a sync of the directory fails"},
    FaultRow{"FD-27", "a segment file is missing, or has lost its end"},
    FaultRow{"FN-01", "datagrams are lost"},
    FaultRow{"FN-02", "datagrams are duplicated"},
    FaultRow{"FN-03", "datagrams are reordered"},
    FaultRow{"FN-04", "messages are delayed"},
    FaultRow{"FN-05", "a link holds all messages back and then delivers them at once"},
    FaultRow{"FN-06", "a link is slower by a factor"},
    FaultRow{"FN-07", "a link has little bandwidth and a short queue"},
    FaultRow{"FN-08", "a network partition between groups of brokers"},
    FaultRow{"FN-09", "a one-way network partition"},
    FaultRow{"FN-10", "a network partition that starts and heals again and again"},
    FaultRow{"FN-11", "clients cannot reach some brokers"},
    FaultRow{"FN-12",
             "a client connection breaks, and a request, a response or part of a frame is lost"},
    FaultRow{"FN-13", "a half-open client connection: one side does not notice that it is dead"},
    FaultRow{"FN-14", "a broker refuses connections"},
    FaultRow{"FN-15", "a network fault affects only some kinds of messages"},
    FaultRow{"FC-01", "a wall clock shows the wrong time"},
    FaultRow{"FC-02", "clocks run at different rates"},
    FaultRow{"FC-03", "a wall clock jumps ahead"},
    FaultRow{"FC-04", "a wall clock jumps back"},
    FaultRow{"FC-05", "a monotonic clock and the wall clock run at different rates"},
    FaultRow{"FC-06", "a wall clock stops"},
    FaultRow{"FC-07", "a machine is suspended"},
    FaultRow{"FC-08", "timers fire late"},
    FaultRow{"FP-01", "a process or a whole machine crashes"},
    FaultRow{"FP-02", "a broker crashes in the middle of a step, with only part of its I/O done"},
    FaultRow{"FP-03", "a broker crashes during recovery or shutdown"},
    FaultRow{"FP-04", "a broker is stopped gracefully"},
    FaultRow{"FP-05", "a broker is stopped while requests and writes are in flight"},
    FaultRow{"FP-06", "brokers are restarted one after the other"},
    FaultRow{"FP-07", "brokers start in any order, while their peers are not listening yet"},
    FaultRow{"FP-08", "all brokers are down at the same time"},
    FaultRow{"FP-09", "a process is paused and then handles all pending events at once"},
    FaultRow{"FP-10", "a slow processor"},
    FaultRow{"FP-11", "a broker gets a new disk"},
    FaultRow{"FP-12", "a broker crashes again and again before it has recovered"},
    FaultRow{"FP-13", "the previous process still occupies the address"},
    FaultRow{"FP-14", "a process has little memory for requests"},
    FaultRow{"FM-01", "leadership is transferred"},
    FaultRow{"FM-02", "a voter is added"},
    FaultRow{"FM-03", "a voter is removed, possibly the leader"},
    FaultRow{"FM-04", "a learner is added and becomes a voter"},
    FaultRow{"FM-05", "a voter is replaced"},
    FaultRow{"FM-06", "all voters change at once"},
    FaultRow{"FM-07", "the leader that started a membership change is lost before it completes"},
    FaultRow{"FM-08", "a topic is created or deleted while clients use it"},
    FaultRow{"FM-09", "records are deleted, by request or by age"},
    FaultRow{"FM-10", "the remaining brokers are forced to continue alone"},
    FaultRow{"FM-11", "an operator starts or repairs a broker, rightly or wrongly"},
};

}  // namespace

std::span<const FaultRow> fault_rows() {
    return faults_of_the_world;
}

}  // namespace brokersim
