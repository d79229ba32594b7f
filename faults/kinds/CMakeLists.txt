brokersim_library(brokersim_fault_kinds brokersim::fault_kinds NOT_IN_RUNS
    SOURCES clocks.cpp consumer_swarm.cpp consumers.cpp crashes.cpp damage.cpp disk_errors.cpp
            kinds.cpp network.cpp of_systems.cpp operators.cpp partition_admin.cpp rollbacks.cpp
            slowness.cpp topics.cpp
    LINK brokersim::fault_engine)
