brokersim_library(broker_raft broker::raft
    SOURCES append.cpp configuration.cpp election.cpp leadership.cpp log.cpp membership.cpp
            message.cpp raft.cpp repair.cpp replication.cpp snapshot.cpp
    LINK broker::base)
