brokersim_library(broker_raft broker::raft
    HOT election.cpp heartbeat.cpp leader.cpp peers.cpp raft.cpp receiver.cpp
        replicated_log.cpp replication.cpp
    SOURCES ballot.cpp configuration.cpp leader_view.cpp log.cpp membership.cpp message.cpp
    LINK broker::base)
