// Finds the graceful stops that wait without a reason.
#include "sim/world/shutdown_rule.h"

#include "sim/world/host.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

ShutdownWatch::Windows shutdown_windows(const broker::Tuning& tuning, Duration slack) {
    // Allow a quarter more than each timeout, since the broker's clock may drift.
    auto const window = [&](Duration timer) { return timer + timer / 4 + slack; };
    constexpr Duration retry_on_full_disk{500'000'000};  // longer than the broker's retry interval
    return {.stop = window(tuning.broker.shutdown_grace),
            .handover = window(tuning.raft.transfer_timeout),
            .idle_disk = window(retry_on_full_disk)};
}

bool has_open_batches(const Host& host, const broker::Topics& topics) {
    return std::ranges::any_of(topics.partitions(), [&](const broker::PartitionInfo& info) {
        const broker::Replica* const replica = host.serving(info.id);
        return replica != nullptr &&
               (replica->has_waiters() || replica->wal().writer().has_open_group());
    });
}

}  // namespace

ShutdownRule::ShutdownRule(const Setting& setting, RunChecks& checks, Duration slack)
    : setting_{setting},
      checks_{checks},
      windows_{shutdown_windows(setting.config.tuning, slack)},
      watches_(setting.config.brokers) {}

void ShutdownRule::look(const Host& host) {
    if (!host.running.stopping) {
        return;
    }
    Time const now = setting_.now();
    const DiskOperations& disk = host.disk->operations();
    ShutdownWatch::View const view{
        .incarnation = host.incarnation,
        .state = host.node()->state(),
        .is_delayed = host.is_delayed(now) || now < host.running.busy_until,
        .disk_ops = disk.submitted(),
        .is_disk_busy = !disk.none_in_flight(),
        .has_open_batches = has_open_batches(host, setting_.topics)};
    checks_.violations().checked(Rule::l11, view.is_delayed ? 0 : 1);
    auto const report = [&](const char* rule, std::string_view what, Duration window) {
        checks_.violations().add(rule, host.number, [&] {
            return fmt::format("n{} is stopping, and {} for {} ms", host.number, what,
                               window.nanoseconds() / 1'000'000);
        });
    };
    switch (watches_[host.index()].look(view, windows_, now)) {
        case ShutdownWatch::Overdue::idle_disk:
            report("L11.idle",
                   view.state <= broker::NodeState::draining
                       ? "has waited for requests that wait for nothing"
                       : "has waited for its idle disk",
                   windows_.idle_disk);
            break;
        case ShutdownWatch::Overdue::handover:
            report("L11.handover", "has waited for a successor", windows_.handover);
            break;
        case ShutdownWatch::Overdue::stop:
            report("L11.grace", "has not exited", windows_.stop);
            break;
        case ShutdownWatch::Overdue::no:
            break;
    }
}

}  // namespace brokersim
