brokersim_library(brokersim_world brokersim::world
    SOURCES accounting.cpp announcements.cpp client_set.cpp cluster.cpp delivery.cpp disks.cpp
            drills.cpp healed_core.cpp message_text.cpp parts.cpp power_cuts.cpp processes.cpp
            server_config.cpp spiller.cpp steps.cpp stored_logs.cpp topic_lives.cpp world.cpp
    LINK brokersim::cluster_rules brokersim::drills brokersim::outcome)

# The result of any run has these parts, so programs without the broker link them too.
brokersim_library(brokersim_outcome brokersim::outcome NOT_IN_RUNS
    SOURCES metrics.cpp outcome.cpp
    LINK broker::base)
