// EarlierRounds: the rounds of a command that have written to the same topic (`--topic`).
//
// Readers skip their records as they skip control records. Any other record is still a PHANTOM.
#pragma once

#include "sim/clients/payload.h"

#include <cstdint>
#include <optional>
#include <set>

namespace brokersim {

class EarlierRounds {
public:
    void add(std::uint64_t run_id) { runs_.insert(run_id); }
    [[nodiscard]] bool wrote(broker::ByteSpan value) const {
        std::optional<MessageIdentity> const identity =
            runs_.empty() ? std::nullopt : read_payload(value);
        return identity && runs_.contains(identity->run);
    }

private:
    std::set<std::uint64_t> runs_;
};

}  // namespace brokersim
