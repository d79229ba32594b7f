file(GLOB oracle_tests RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS oracle/*.cpp)
brokersim_test(test_sim SIM_HEADERS
    SOURCES ${oracle_tests}
            clients/acks_test.cpp clients/metadata_cache_test.cpp clients/fetched_records_test.cpp
            clients/payload_test.cpp devices/directory_test.cpp devices/disk_damage_test.cpp
            devices/disk_errors_test.cpp devices/disk_operations_test.cpp
            devices/disk_profiles_test.cpp devices/link_faults_test.cpp devices/links_test.cpp
            devices/open_files_test.cpp devices/owed_errors_test.cpp engine/spillable_test.cpp
            devices/power_loss_test.cpp devices/shared_bytes_test.cpp devices/virtual_disk_test.cpp
            devices/virtual_network_test.cpp engine/holds_test.cpp engine/host_clock_test.cpp
            engine/index_set_test.cpp engine/process_timers_test.cpp
            engine/spilling_list_test.cpp engine/check_tripped_test.cpp
            world/metrics_test.cpp engine/scheduler_test.cpp engine/strengths_test.cpp
            engine/state_tree_test.cpp
            enumerate/crash_images_test.cpp enumerate/enumeration_test.cpp findings/bundle_test.cpp
            selection/expectations_test.cpp locate/suspicion_test.cpp
            process/temporary_file_test.cpp mutants/mutants_test.cpp
            run/futures_test.cpp run/released_headers_test.cpp run/run_test.cpp
            run/scripted_plan_test.cpp run/shrink_test.cpp run/spilling_test.cpp
            run/log_recorder_test.cpp
            world/accounting_test.cpp world/core_heal_test.cpp
            clients/batch_compression_test.cpp clients/send_history_test.cpp
            clients/retry_queue_test.cpp
            clients/assignors_test.cpp clients/kafka_system_test.cpp
            ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
    LINK tested_sim broker::compression)
target_compile_definitions(test_sim PRIVATE
    BROKERSIM_LIBRARY_DIR="scenarios/library")

# It links nothing of the broker's Raft, WAL or protocol.
brokersim_test(test_kernel
    SOURCES kernel/mishaps_test.cpp kernel/reported_logs_test.cpp kernel/simulation_test.cpp
            kernel/system_scenarios_test.cpp
    LINK brokersim::kernel)

# What runs around the runs: worker processes, and the order of their work.
brokersim_test(test_workers SIM_HEADERS
    SOURCES process/workers_test.cpp process/process_clock_test.cpp process/subprocess_test.cpp
            process/watchdog_test.cpp process/worker_count_test.cpp campaign/chunk_order_test.cpp
            campaign/search_results_test.cpp coverage/changed_lines_test.cpp
            ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
    LINK tested_sim)

# The calls that the compiler adds for coverage, in a program of its own.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    brokersim_test(test_coverage
        SOURCES coverage/coverage_test.cpp ${PROJECT_SOURCE_DIR}/sim/coverage/coverage.cpp)
    target_compile_definitions(test_coverage PRIVATE BROKERSIM_COVERAGE)
    set_source_files_properties(coverage/coverage_test.cpp PROPERTIES
        COMPILE_OPTIONS -fsanitize-coverage=trace-pc SKIP_UNITY_BUILD_INCLUSION ON)
endif()

# Whole runs that test the words of the scenario language and the fault engine.
brokersim_test(test_words SIM_HEADERS
    SOURCES world/budget_verdict_test.cpp faults/fault_engine_test.cpp
            faults/admin_requests_test.cpp faults/words_take_effect_test.cpp
            faults/interplay_test.cpp world/workload_verdict_test.cpp
            ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
    LINK tested_sim)
target_compile_definitions(test_words PRIVATE
    BROKERSIM_LIBRARY_DIR="scenarios/library")

# Positive controls: an injector that does nothing must make its run void.
brokersim_test(test_controls SIM_HEADERS
    SOURCES controls/effect_controls_test.cpp
            controls/injector_controls_test.cpp
            ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
    LINK tested_sim)
target_compile_definitions(test_controls PRIVATE
    BROKERSIM_LIBRARY_DIR="scenarios/library")

# Failures to diagnose need a planted bug.
if(BROKERSIM_PLANTS)
    get_property(bug GLOBAL PROPERTY "planted bug M59a")
    list(POP_FRONT bug bug_name unit)
    brokersim_test(test_excerpt SIM_HEADERS
        SOURCES run/excerpt_test.cpp $<TARGET_OBJECTS:${unit}>
                ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
        LINK tested_sim)
    target_compile_definitions(test_excerpt PRIVATE
        BROKERSIM_LIBRARY_DIR="scenarios/library" BROKERSIM_MUTANT="${bug_name}")
endif()

if(TARGET brokersim_live)
    brokersim_test(test_live SECOND_TIER SIM_HEADERS
        SOURCES live/broker_commands_test.cpp live/earlier_rounds_test.cpp live/playable_test.cpp
                live/resend_bounds_test.cpp live/send_limit_test.cpp live/failover_test.cpp
                live/foreign_topics_test.cpp live/stretch_test.cpp live/kafka_access_test.cpp
                ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp
        LINK brokersim::live)
    target_compile_definitions(test_live PRIVATE BROKERSIM_LIBRARY_DIR="scenarios/library")
endif()
