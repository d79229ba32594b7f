// The simulator's replacements for brokerd's flags, random device and log.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/server/config.h"
#include "sim/clients/setting.h"

#include <string>
#include <vector>

namespace brokersim {

struct Host;

/// The flags of the host's next process.
broker::server::ServerConfig server_config(const Setting& setting, const Host& host);

/// The log of one process. It also writes each line to the trace.
class ProcessLog final : public broker::Log {
public:
    ProcessLog(const Setting& setting, const Host& host) : setting_{setting}, host_{host} {}

    void write(std::string_view line) override;

private:
    Setting setting_;
    const Host& host_;
};

}  // namespace brokersim
