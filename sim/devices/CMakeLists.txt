brokersim_library(brokersim_devices brokersim::devices
    SOURCES connections.cpp crash_images.cpp datagrams.cpp directory.cpp disk_damage.cpp
            disk_errors.cpp disk_file.cpp disk_files.cpp disk_operations.cpp disk_space.cpp
            failed_operations.cpp file_contents.cpp link_delays.cpp links.cpp operation_runner.cpp
            operation_text.cpp owed_errors.cpp power_loss.cpp shared_bytes.cpp travel_times.cpp
            virtual_disk.cpp
    LINK brokersim::engine broker::reserve)
