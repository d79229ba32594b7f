# The broker on a real machine. No other folder of broker_core may include these files.
brokersim_library(broker_posix broker::posix
    SOURCES disk_failures.cpp open_files.cpp operation_queue.cpp posix_directory.cpp posix_disk.cpp
            posix_page_file.cpp posix_reserve_file.cpp system_calls.cpp
    LINK broker::server)
brokersim_library(broker_daemon broker::daemon
    SOURCES amount.cpp connection_memory.cpp daemon.cpp descriptors.cpp event_loop.cpp
            frame_reader.cpp log.cpp machine_tuning.cpp
            make_directory.cpp socket_network.cpp stream.cpp
            topic_flag.cpp topic_names.cpp watch_file.cpp
    LINK broker::posix broker::server broker::compression)
add_library(brokerd_command_line STATIC command_line.cpp)
target_link_libraries(brokerd_command_line PUBLIC broker::daemon PRIVATE CLI11::CLI11)
# A brokerd with a planted bug has this object, too.
add_library(brokerd_main OBJECT brokerd.cpp)
target_link_libraries(brokerd_main PUBLIC brokerd_command_line)
foreach(target brokerd_command_line brokerd_main)
    brokersim_compile_fast(${target})
    target_precompile_headers(${target} REUSE_FROM broker_base)
endforeach()
add_executable(brokerd)
target_link_libraries(brokerd PRIVATE brokerd_main)
