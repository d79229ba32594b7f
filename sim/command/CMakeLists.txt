brokersim_library(brokersim_commands brokersim::commands NOT_IN_RUNS SIM_HEADERS
    SOURCES branches.cpp doc_command.cpp explain_command.cpp inevitable.cpp locate_command.cpp
            replay_command.cpp replay_comparison.cpp replay_unseen.cpp report_command.cpp
            run_command.cpp run_tally.cpp scenario_command.cpp seeds_ahead.cpp shrink_command.cpp
            own_system.cpp system_module.cpp
    LINK brokersim::campaign brokersim::locate)
brokersim_library(brokersim_broker_commands brokersim::broker_commands NOT_IN_RUNS SIM_HEADERS
    SOURCES enumerate_cluster.cpp enumerate_command.cpp enumeration_words.cpp
    LINK brokersim::commands brokersim::mutants brokersim::enumerate)

# The command line for any system, as brokersim_add_system() links it.
brokersim_library(brokersim_own_main brokersim::own_main NOT_IN_RUNS SIM_HEADERS
    SOURCES campaign_cli.cpp check_cli.cpp completion.cpp finding_cli.cpp help_footers.cpp main.cpp
            options.cpp out_option.cpp program.cpp scenario_cli.cpp seed_option.cpp
    LINK brokersim::commands brokersim::gzip brokersim::import $<BUILD_INTERFACE:CLI11::CLI11>)

# All of brokersim except the name of the planted bug.
add_library(brokersim_main OBJECT broker_cli.cpp enumerate_cli.cpp live_cli.cpp mutants_cli.cpp)
target_link_libraries(brokersim_main
    PUBLIC brokersim::own_main brokersim::broker_commands brokersim::plain_broker)
brokersim_compile_fast(brokersim_main)
target_precompile_headers(brokersim_main REUSE_FROM brokersim_rules)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
    target_sources(brokersim_main PRIVATE allocation.cpp)
    # The benchmarks attribute its instructions by line tables.
    set_source_files_properties(allocation.cpp PROPERTIES COMPILE_OPTIONS "-O2;-g1"
        SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
endif()
