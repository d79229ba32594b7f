# The broker on a real machine. No other folder of broker_core may include these files.
brokersim_library(broker_posix broker::posix
    SOURCES disk_failures.cpp open_files.cpp posix_disk.cpp posix_page_file.cpp space_reserve.cpp
            system_calls.cpp
    LINK broker::env)
brokersim_library(broker_daemon broker::daemon
    SOURCES accept_loss.cpp amount.cpp cluster_layout.cpp daemon.cpp damage.cpp descriptors.cpp
            directory_tokens.cpp disk_label.cpp event_loop.cpp forced_leaders.cpp health.cpp
            held_partitions.cpp host_lookup.cpp inherited_topics.cpp list_file.cpp listener.cpp
            log.cpp machine_tuning.cpp peer_notice.cpp peer_screen.cpp poller.cpp socket_network.cpp
            sole_repair.cpp sole_replicas.cpp stop_signals.cpp stream.cpp topic_flag.cpp
            topic_names.cpp unsupported_requests.cpp watch_file.cpp whole_file.cpp
    LINK broker::posix broker::node broker::compression)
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
