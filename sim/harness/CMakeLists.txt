# Apart from the rest, because brokersim::sim offers it to programs without the command line.
brokersim_library(brokersim_temporary_file brokersim::temporary_file NOT_IN_RUNS
    SOURCES temporary_file.cpp
    LINK brokersim::engine)

brokersim_library(brokersim_harness brokersim::harness NOT_IN_RUNS SIM_HEADERS
    SOURCES answers_apart.cpp bundle.cpp cgroup_limits.cpp colour.cpp cpu_limit.cpp event_log.cpp
            exit_code.cpp hard_deadline.cpp mutant.cpp mutant_build.cpp next_build.cpp
            on_all_cores.cpp preview.cpp process_clock.cpp regress.cpp run_alone.cpp run_text.cpp
            scenario_files.cpp scenario_runs.cpp seed_plan.cpp signal_relay.cpp source_id.cpp
            stop_signal.cpp subject.cpp worker_count.cpp worker_process.cpp
    LINK brokersim::run brokersim::reports brokersim::temporary_file)

add_custom_target(brokersim_source_id
    COMMAND ${CMAKE_COMMAND} -DSOURCE_DIR=${PROJECT_SOURCE_DIR}
            -DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/source_id.inc
            -P ${CMAKE_CURRENT_SOURCE_DIR}/source_id.cmake
    BYPRODUCTS ${CMAKE_CURRENT_BINARY_DIR}/source_id.inc
    COMMENT "Identity of the sources")
add_dependencies(brokersim_harness brokersim_source_id)
set_source_files_properties(source_id.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}
    OBJECT_DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/source_id.inc)
