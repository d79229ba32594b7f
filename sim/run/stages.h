// The stages that a produced batch goes through, each with the probe that proves it was reached.
//
// A run that answers acks although a stage was never reached proves nothing: the acknowledgement
// did not come from the path under test.
#pragma once

#include "broker_core/base/probes.h"

#include <array>
#include <optional>
#include <string_view>

namespace brokersim {

struct Stage {
    std::string_view id;
    broker::Probe probe;
    /// If this acknowledgement probe fired, the stage must have been reached, too. Empty if
    /// only some batches pass the stage.
    std::optional<broker::Probe> needed_by;
};

inline constexpr std::array stages = {
    Stage{"P1", broker::Probe::produce_entry, broker::Probe::ack_sent},
    Stage{"P2", broker::Probe::produce_admitted, broker::Probe::ack_sent},
    Stage{"P3", broker::Probe::produce_routed, broker::Probe::ack_sent},
    Stage{"P4", broker::Probe::produce_validated, broker::Probe::ack_sent},
    Stage{"P5", broker::Probe::dedup_checked, std::nullopt},  // idempotent producers only
    Stage{"P6", broker::Probe::offset_reserved, broker::Probe::ack_sent},
    Stage{"P7", broker::Probe::raft_proposed, broker::Probe::ack_sent},
    Stage{"P8", broker::Probe::wal_append_done, broker::Probe::ack_sent},
    Stage{"P9", broker::Probe::append_sent, std::nullopt},  // only if the partition has followers
    Stage{"P10", broker::Probe::raft_committed, broker::Probe::ack_all_sent},
    Stage{"P11", broker::Probe::ack_sent, std::nullopt},
    Stage{"P12", broker::Probe::produce_released, broker::Probe::ack_sent},
};

}  // namespace brokersim
