brokersim_library(brokersim_drills brokersim::drills NOT_IN_RUNS
    SOURCES added_topic.cpp directory_edits.cpp drill.cpp drill_cluster.cpp drill_host.cpp
            frames.cpp full_disk.cpp migration.cpp older_copy.cpp orders.cpp refusals.cpp
            repairs.cpp restart.cpp start.cpp wrong_peers.cpp
    LINK brokersim::devices broker::server)
