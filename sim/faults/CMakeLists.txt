brokersim_library(brokersim_fault_engine brokersim::fault_engine SIM_HEADERS
    SOURCES administration.cpp clocks.cpp connections.cpp crashes.cpp damage.cpp damaged_places.cpp
            disk_delays.cpp disk_errors.cpp down_limits.cpp drill.cpp empty_disk.cpp
            fault_engine.cpp forced_leader.cpp forced_reconfiguration.cpp lost_file.cpp
            make_fault.cpp member_control.cpp members.cpp messages.cpp old_bytes.cpp partitions.cpp
            pauses.cpp requests.cpp restarts.cpp target_finder.cpp topic_creation.cpp
            topic_deletion.cpp
    LINK brokersim::oracle)

# Tests replace this source by an idle injector.
set_source_files_properties(make_fault.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
