brokersim_library(broker_server broker::server
    SOURCES blocking_disk.cpp cluster_layout.cpp damage.cpp data_directory.cpp directory_tokens.cpp
            forced_leaders.cpp health.cpp inherited_topics.cpp legacy_files.cpp log_repair.cpp
            lost_records.cpp manifest.cpp manifest_store.cpp paced_disk.cpp peer_notice.cpp
            peer_screen.cpp server.cpp start.cpp unsupported_requests.cpp
    LINK broker::node broker::reserve)
# The simulated disk has the same reserve, and must link nothing else of the broker.
brokersim_library(broker_reserve broker::reserve SOURCES space_reserve.cpp LINK broker::env)
