// The event loop of a broker process: connects sockets, files and signals to one server.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/posix/posix_disk.h"
#include "broker_core/posix/socket_network.h"
#include "broker_core/posix/watch_file.h"
#include "broker_core/server/config.h"

#include <vector>

namespace broker::posix {

inline constexpr int exit_clean = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_machine = 75;  // EX_TEMPFAIL of sysexits.h

/// The devices that the process opens before its server starts.
struct Devices {
    PosixDisk& disk;
    SocketNetwork& network;
    Log& log;
    const std::vector<Address>& peers;  // where the brokers reach each other, by id - 1
    WatchFile* watch;                   // nullptr: none
};

/// how: SIG_BLOCK or SIG_UNBLOCK. A blocked request to stop waits until run_event_loop() takes it.
void mask_stop_signals(int how);

/// Starts the server and steps it until it is over. Returns the exit code of the process. Throws
/// PageLost.
int run_event_loop(const server::ServerConfig& config, const Devices& devices);

}  // namespace broker::posix
