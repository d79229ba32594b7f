// Records legal losses and leader changes in the history.
#include "sim/clients/setting.h"

#include "reports/history.h"

namespace brokersim {

void Setting::declare_loss(broker::PartitionId partition) const {
    // Name the cause of the loss. In durability mode fsync a power loss cannot lose stored entries,
    // so the cause must be disk damage beyond the budget.
    bool const synced = config.tuning.wal.durability == broker::Durability::fsync;
    std::string_view const reason = synced ? "damage" : reports::power_loss_reason;
    recorder.declare_loss(now_ns(), partition.value(), reason);
}

void Setting::declare_leader(broker::PartitionId partition, std::uint32_t node,
                             broker::Term term) const {
    recorder.history().leader(now_ns(), recorder.key(partition.value()), node,
                              static_cast<std::int64_t>(term.value()));
}

}  // namespace brokersim
