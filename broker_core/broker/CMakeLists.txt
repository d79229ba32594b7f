brokersim_library(broker_node broker::node
    SOURCES admin.cpp admission.cpp connections.cpp disk_reads.cpp effects.cpp fetch.cpp
            full_disk.cpp group_log.cpp group_requests.cpp hand_back.cpp in_sync.cpp leaders.cpp
            members.cpp metadata.cpp node.cpp node_parts.cpp notice.cpp offset_lookups.cpp
            outcome.cpp partition_lifecycle.cpp partition_state.cpp produce.cpp
            proposals.cpp raft_control.cpp reassignment.cpp records.cpp replica.cpp replica_set.cpp
            retention.cpp shutdown.cpp tombstone.cpp
    LINK broker::groups broker::wal broker::raft broker::partition broker::protocol broker::topics
         fmt::fmt)
# Simulated clients know topics too, and must link nothing of the node.
brokersim_library(broker_topics broker::topics SOURCES topics.cpp LINK broker::base)
