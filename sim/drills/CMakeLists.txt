brokersim_library(brokersim_drills brokersim::drills NOT_IN_RUNS
    SOURCES added_topic.cpp directory_edits.cpp drill.cpp drill_cluster.cpp drill_host.cpp
            full_disk.cpp migration.cpp older_copy.cpp refusals.cpp repairs.cpp restart.cpp
            wrong_peers.cpp
    LINK brokersim::devices broker::server)
