// Values: the texts that clients append to a system, and the messages that they stand for.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class Values {
public:
    /// Makes the next value of a producer (from 1), such as "p2-17-kqx", of at least `size` bytes.
    reports::TracedMessage make(std::uint32_t producer, std::size_t size);
    [[nodiscard]] const std::string& of(const reports::TracedMessage& message) const {
        return values_[message.producer - 1][message.sequence];
    }
    /// Empty unless a producer has made exactly this value.
    [[nodiscard]] std::optional<reports::TracedMessage> find(std::string_view value) const;

private:
    std::vector<std::vector<std::string>> values_;  // by producer, then by sequence
};

}  // namespace brokersim
