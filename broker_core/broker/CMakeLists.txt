brokersim_library(broker_node broker::node
    SOURCES admin.cpp administration.cpp admission.cpp connections.cpp existence.cpp fetch.cpp
            full_follower.cpp group_log.cpp group_requests.cpp hand_back.cpp in_sync.cpp
            leader_notice.cpp leaders.cpp members.cpp metadata.cpp new_disk.cpp node.cpp outcome.cpp
            overtake_guard.cpp partition_state.cpp
            produce.cpp proposals.cpp reads.cpp reassign.cpp reassignment.cpp replica.cpp
            retention.cpp shutdown.cpp sync_notice.cpp tombstone.cpp topic_requests.cpp topics.cpp
    LINK broker::groups broker::wal broker::raft broker::partition broker::protocol fmt::fmt)
