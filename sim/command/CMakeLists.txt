brokersim_library(brokersim_commands brokersim::commands NOT_IN_RUNS SIM_HEADERS
    SOURCES branches.cpp doc_command.cpp enumerate_cluster.cpp enumerate_command.cpp
            enumeration_words.cpp explain_command.cpp inevitable.cpp locate_command.cpp
            replay_command.cpp replay_comparison.cpp replay_unseen.cpp report_command.cpp
            run_command.cpp run_tally.cpp scenario_command.cpp seeds_ahead.cpp shrink_command.cpp
            own_system.cpp system_module.cpp
    LINK brokersim::campaign brokersim::locate brokersim::mutants brokersim::enumerate)

# The whole command except the name of the planted bug.
add_library(brokersim_main OBJECT
            campaign_cli.cpp check_cli.cpp completion.cpp enumerate_cli.cpp finding_cli.cpp
            help_footers.cpp live_cli.cpp main.cpp mutants_cli.cpp options.cpp out_option.cpp
            program.cpp scenario_cli.cpp seed_option.cpp)
target_link_libraries(brokersim_main
    PUBLIC brokersim::commands brokersim::gzip brokersim::import CLI11::CLI11)
brokersim_compile_fast(brokersim_main)
target_precompile_headers(brokersim_main REUSE_FROM brokersim_oracle)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
    target_sources(brokersim_main PRIVATE allocation.cpp)
    # The benchmarks attribute its instructions by line tables.
    set_source_files_properties(allocation.cpp PROPERTIES COMPILE_OPTIONS "-O2;-g1"
        SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
endif()

# The same for brokersim_add_system(). A user's code keeps its own allocator.
add_library(brokersim_own_main STATIC
    "$<FILTER:$<TARGET_OBJECTS:brokersim_main>,EXCLUDE,allocation>")
set_target_properties(brokersim_own_main PROPERTIES
    LINKER_LANGUAGE CXX EXPORT_NAME brokersim::own_main)
target_link_libraries(brokersim_own_main
    PUBLIC brokersim::commands brokersim::gzip brokersim::import)
add_library(brokersim::own_main ALIAS brokersim_own_main)
set_property(GLOBAL APPEND PROPERTY BROKERSIM_LIBRARIES brokersim_own_main)
