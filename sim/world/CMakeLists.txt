brokersim_reflects(broker_state.cpp)
brokersim_library(brokersim_world brokersim::world
    SOURCES accounting.cpp broker_state.cpp client_set.cpp cluster.cpp delivery.cpp disks.cpp
            drills.cpp healed_core.cpp power_cuts.cpp probe_triggers.cpp processes.cpp showing.cpp
            spiller.cpp steps.cpp stored_logs.cpp topic_lives.cpp world.cpp
    LINK brokersim::cluster_rules brokersim::drills brokersim::outcome)

# The result of any run has these parts, so programs without the broker link them too.
brokersim_library(brokersim_outcome brokersim::outcome NOT_IN_RUNS
    SOURCES metrics.cpp recovery_text.cpp
    LINK broker::base)
