// The event loop of a broker process: connects sockets and files to one node.
#pragma once

#include "broker_core/posix/cluster_layout.h"
#include "broker_core/posix/daemon.h"
#include "broker_core/posix/directory_tokens.h"
#include "broker_core/posix/held_partitions.h"
#include "broker_core/posix/inherited_topics.h"
#include "broker_core/posix/sole_replicas.h"
#include "broker_core/posix/stop_signals.h"
#include "broker_core/posix/watch_file.h"

namespace broker::posix {

inline constexpr int exit_clean = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_machine = 75;  // EX_TEMPFAIL of sysexits.h

/// What a data directory says about its partitions, besides their logs.
struct PartitionLists {
    HeldPartitions held;
    SoleReplicas sole;
    InheritedTopics inherited;
};

/// What the process has opened and checked before its node exists.
struct Prepared {
    PosixDisk& disk;
    SocketNetwork& network;
    const StopSignals& signals;
    ClusterLayout layout;
    PartitionLists lists;
    DirectoryTokens tokens;
    WatchFile* watch;  // nullptr: none
};

/// Boots the node and steps it until it is over. Returns the exit code of the process. Throws
/// PageLost.
int run_event_loop(const DaemonConfig& config, const NodeConfig& node, Prepared prepared);

}  // namespace broker::posix
