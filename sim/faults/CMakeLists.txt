brokersim_library(brokersim_fault_engine brokersim::fault_engine
    SOURCES administration.cpp clocks.cpp connections.cpp crashes.cpp disk_delays.cpp
            disk_errors.cpp down_limits.cpp fault_engine.cpp general_faults.cpp member_control.cpp
            messages.cpp partitions.cpp pauses.cpp restarts.cpp target_finder.cpp
    LINK brokersim::devices)
