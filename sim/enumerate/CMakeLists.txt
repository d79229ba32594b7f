brokersim_library(brokersim_enumerate brokersim::enumerate
    SOURCES cluster_enumeration.cpp crash_images.cpp crash_state.cpp culprit.cpp disk_state.cpp
            enumeration.cpp fork_disk.cpp image_families.cpp io_trace.cpp log_model.cpp
            log_recording.cpp log_workload.cpp recording_disk.cpp recovery_run.cpp story.cpp
    LINK brokersim::run)
