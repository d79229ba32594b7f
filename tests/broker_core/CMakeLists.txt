brokersim_test(test_base
    SOURCES base/crc32c_test.cpp base/random_test.cpp base/bytes_test.cpp
            base/block_queue_test.cpp base/entry_heads_test.cpp
            base/fifo_test.cpp base/packed_rows_test.cpp base/paged_list_test.cpp
    LINK broker::base)
brokersim_test(test_protocol
    SOURCES protocol/frame_test.cpp protocol/librdkafka_vectors_test.cpp
            protocol/long_request_test.cpp protocol/messages_test.cpp
    LINK broker::protocol broker::partition)
target_compile_definitions(test_protocol PRIVATE
    BROKERSIM_VECTORS_DIR="tests/vectors")
brokersim_test(test_partition
    SOURCES partition/compression_test.cpp partition/producer_state_test.cpp
            partition/record_batch_test.cpp partition/time_index_test.cpp
    LINK broker::partition broker::compression)
target_compile_definitions(test_partition PRIVATE
    BROKERSIM_DATADRIVEN_DIR="tests/datadriven")
brokersim_test(test_groups
    SOURCES groups/group_test.cpp groups/offsets_test.cpp groups/stored_generations_test.cpp
            groups/pending_ids_test.cpp groups/static_members_test.cpp
    LINK broker::groups)
brokersim_test(test_wal
    SOURCES wal/frame_test.cpp wal/hard_state_test.cpp wal/recovery_test.cpp wal/wal_test.cpp
            wal/log_reader_test.cpp wal/reading_test.cpp wal/rotation_test.cpp
            wal/power_loss_test.cpp wal/durability_test.cpp wal/space_test.cpp
            wal/held_files_test.cpp wal/segment_index_test.cpp wal/groups_test.cpp
            wal/places_test.cpp wal/segment_scan_test.cpp wal/garbage_test.cpp
    LINK broker::wal brokersim::sim)
target_compile_definitions(test_wal PRIVATE
    BROKERSIM_DATADRIVEN_DIR="tests/datadriven")
# It names its disk as another of these files does.
set_source_files_properties(wal/power_loss_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Without broker::wal: a substitute opens sealed messages, so that Raft is tested without a log.
brokersim_test(test_raft
    SOURCES raft/configuration_test.cpp raft/log_test.cpp raft/message_test.cpp
            raft/dialogue_text.cpp raft/raft_dialogue.cpp raft/raft_test.cpp
    LINK broker::raft fmt::fmt)
target_compile_definitions(test_raft PRIVATE
    BROKERSIM_DATADRIVEN_DIR="tests/datadriven")
# The broker's CHECK must be defined before that of Catch2, which then replaces it.
set_target_properties(test_raft test_wal PROPERTIES
    UNITY_BUILD_CODE_BEFORE_INCLUDE "#include \"broker_core/base/check.h\"")
brokersim_test(test_broker SIM_HEADERS
    SOURCES broker/awaited_test.cpp  # first: its header needs the CHECK that Catch2 replaces
            broker/admission_test.cpp broker/catch_up_test.cpp broker/cluster_bench.cpp
            broker/compaction_test.cpp broker/compressed_produce_test.cpp broker/existence_test.cpp
            broker/fetch_from_disk_test.cpp broker/fetch_test.cpp broker/generations_test.cpp
            broker/min_bytes_test.cpp
            broker/groups_test.cpp
            broker/outcome_test.cpp broker/produce_test.cpp broker/producer_expiry_test.cpp
            broker/full_disk_test.cpp broker/replica_test.cpp broker/shutdown_test.cpp
            broker/count_records_test.cpp broker/leaders_test.cpp broker/topic_requests_test.cpp
            broker/notice_test.cpp broker/topics_test.cpp
            broker/duplicates_test.cpp broker/hand_back_test.cpp broker/in_sync_test.cpp
            broker/new_disk_test.cpp broker/reassignment_test.cpp broker/deadlines_test.cpp
            broker/partition_set_test.cpp
    LINK broker::node broker::compression)
brokersim_test(test_server SIM_HEADERS
    SOURCES server/cluster_layout_test.cpp server/data_directory_test.cpp server/paced_disk_test.cpp
            server/damaged_bytes_test.cpp server/upgrade_test.cpp
    LINK broker::server brokersim::sim)
brokersim_test(test_posix SIM_HEADERS
    SOURCES posix/command_line_test.cpp posix/connection_memory_test.cpp posix/page_file_test.cpp
            posix/posix_disk_test.cpp posix/reserve_file_test.cpp posix/socket_network_test.cpp
    LINK brokerd_command_line ${CMAKE_DL_LIBS})
# A real client, if its package is installed. Its recorded frames are tested in any case.
if(RDKAFKA_INCLUDE_DIR AND RDKAFKA_LIBRARY)
    brokersim_test(test_librdkafka SECOND_TIER
        SOURCES broker/cluster_bench.cpp broker/librdkafka_test.cpp
        LINK broker::compression broker::daemon ${RDKAFKA_LIBRARY})
    # Real processes with a real client; the judge checks them like a simulated run.
    brokersim_test(test_brokerd SECOND_TIER
        SOURCES posix/brokerd_test.cpp
        LINK broker::daemon tested_reports ${RDKAFKA_LIBRARY})
    add_dependencies(test_brokerd brokerd)
endif()
