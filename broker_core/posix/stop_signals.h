// SIGTERM, SIGINT and SIGHUP: requests to stop.
#pragma once

#include "broker_core/env/log.h"

#include <thread>

namespace broker::posix {

/// The signals as a descriptor that an event loop can poll. SIGHUP stays ignored if the process
/// began so, as under nohup.
class StopSignals {
public:
    StopSignals();
    StopSignals(const StopSignals&) = delete;
    StopSignals& operator=(const StopSignals&) = delete;
    ~StopSignals();

    /// Readable when a signal is pending.
    [[nodiscard]] int descriptor() const { return descriptor_; }
    /// Returns the next pending signal; 0: none.
    [[nodiscard]] int take() const;

private:
    int descriptor_ = -1;
};

/// While it exists, a signal ends the process at once, with exit code 0. For the time in which a
/// broker reads its log: that blocks the event loop, and no client or peer waits for it yet.
class StopAtOnce {
public:
    StopAtOnce(const StopSignals& signals, Log& log);
    StopAtOnce(const StopAtOnce&) = delete;
    StopAtOnce& operator=(const StopAtOnce&) = delete;
    ~StopAtOnce();

private:
    int over_;  // readable when the time is over
    std::thread watch_;
};

}  // namespace broker::posix
