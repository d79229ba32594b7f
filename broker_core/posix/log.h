// The log of a broker process: one line on stderr per event, with its time and the broker's id.
#pragma once

#include "broker_core/env/log.h"

#include <cstdint>

namespace broker::posix {

class StderrLog final : public Log {
public:
    explicit StderrLog(std::uint32_t broker) : broker_{broker} {}

    /// Writes `2026-01-31T23:59:59.123Z n1: text`, in one piece. Any thread may call it.
    void write(std::string_view text) override;

private:
    std::uint32_t broker_;
};

}  // namespace broker::posix
