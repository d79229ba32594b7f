// AttemptFates: what a broker answers to an attempt, against what it knows of the attempt's fate.
// Checks this half of B14; that an accepted batch is appended once is checked in entry_rules.h.
//
// The broker states fates as facts; the codes are read from the responses that leave.
#pragma once

#include "broker_core/broker/fact.h"
#include "broker_core/protocol/error_code.h"
#include "sim/devices/virtual_network.h"
#include "sim/oracle/invariants/violation.h"

#include <cstdint>
#include <map>

namespace brokersim {

class AttemptFates {
public:
    explicit AttemptFates(Violations& violations) : violations_{violations} {}

    /// Notes accepted attempts and their fates.
    void on_fact(std::uint32_t node, const broker::Fact& fact) {
        if (fact.number != 0 &&
            (fact.kind == broker::FactKind::accepted || fact.kind == broker::FactKind::fate)) {
            on_attempt(node, fact);
        }
    }
    /// The answer to a produce request for one partition leaves.
    void on_answer(std::uint32_t node, const RequestTag& tag, broker::protocol::KafkaError error);
    /// The process is gone, and with it its open attempts.
    void on_down(std::uint32_t node);

private:
    struct Attempt {
        std::uint32_t node = 0;
        bool accepted = false;
        bool told = false;  // the broker has stated its fate
        broker::Fate fate = broker::Fate::unknown;
    };

    void on_attempt(std::uint32_t node, const broker::Fact& fact);

    Violations& violations_;
    /// In flight or rejected; by broker::attempt_number().
    std::map<std::uint64_t, Attempt> attempts_;
};

}  // namespace brokersim
