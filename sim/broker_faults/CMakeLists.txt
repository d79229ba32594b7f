brokersim_library(brokersim_broker_faults brokersim::broker_faults NOT_IN_RUNS
    SOURCES damage.cpp damaged_places.cpp drill.cpp empty_disk.cpp forced_leader.cpp
            forced_reconfiguration.cpp lost_file.cpp make_fault.cpp members.cpp old_bytes.cpp
            requests.cpp topic_creation.cpp topic_deletion.cpp
    LINK brokersim::fault_engine brokersim::oracle)
# Tests replace this source by an idle injector.
set_source_files_properties(make_fault.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
