// Tests of L11: how long a graceful stop and its phases may take.
#include "sim/oracle/progress_watch.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using broker::NodeState;

/// Looked at every second. The first look at a process or a phase only notes it.
struct StoppingBroker {
    using Overdue = ShutdownWatch::Overdue;
    static constexpr Duration second{1'000'000'000};

    ShutdownWatch watch;
    ShutdownWatch::View view{.incarnation = 1};
    Time now;

    Overdue after(int looks) {
        Overdue overdue = Overdue::no;
        for (int i = 0; i < looks; ++i) {
            now = now + second;
            overdue = watch.look(
                view, {.stop = second * 20, .handover = second * 5, .idle_disk = second * 2}, now);
        }
        return overdue;
    }
};

}  // namespace

TEST_CASE_METHOD(StoppingBroker, "L11: a stop may not wait for an idle disk", "[sim]") {
    view.state = GENERATE(NodeState::final_commit, NodeState::syncing);
    CHECK(after(3) == Overdue::no);
    CHECK(after(1) == Overdue::idle_disk);
}

TEST_CASE_METHOD(StoppingBroker,
                 "L11: a stop may wait for a slow or full disk until its grace ends", "[sim]") {
    view.state = NodeState::syncing;
    view.is_disk_busy = GENERATE(false, true);
    for (int look = 0; look < 21; ++look) {
        view.disk_ops += view.is_disk_busy ? 0 : 1;
        CHECK(after(1) == Overdue::no);
    }
    CHECK(after(1) == Overdue::stop);
}

TEST_CASE_METHOD(StoppingBroker, "L11: a stop drains only while batches are open", "[sim]") {
    view.state = GENERATE(NodeState::stopping, NodeState::draining);
    CHECK(after(8) == Overdue::no);
    view.has_open_batches = false;
    CHECK(after(2) == Overdue::no);
    CHECK(after(1) == Overdue::idle_disk);
}

TEST_CASE_METHOD(StoppingBroker, "L11: each phase of a stop has its own time", "[sim]") {
    view.state = NodeState::draining;
    CHECK(after(8) == Overdue::no);
    view.state = NodeState::final_commit;
    CHECK(after(3) == Overdue::no);
    view.state = NodeState::handover;
    CHECK(after(5) == Overdue::no);
    CHECK(after(1) == Overdue::handover);
}

TEST_CASE_METHOD(StoppingBroker, "L11: a delay or another process restarts the time", "[sim]") {
    view.state = NodeState::handover;
    CHECK(after(6) == Overdue::no);
    bool const restarts = GENERATE(false, true);
    view.incarnation += restarts ? 1 : 0;
    view.is_delayed = !restarts;
    CHECK(after(1) == Overdue::no);
    view.is_delayed = false;
    CHECK(after(5) == Overdue::no);
    CHECK(after(1) == Overdue::handover);
}

}  // namespace brokersim
