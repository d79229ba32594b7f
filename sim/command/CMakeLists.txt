brokersim_library(brokersim_run_command brokersim::run_command NOT_IN_RUNS
    SOURCES command_line.cpp run_command.cpp system_module.cpp
    LINK brokersim::runner)

# The other commands for any system.
brokersim_library(brokersim_commands brokersim::commands NOT_IN_RUNS
    SOURCES campaign_command.cpp check_cli.cpp completion.cpp debugger.cpp doc_command.cpp
            explain_command.cpp futures.cpp general_commands.cpp locate_command.cpp
            own_system.cpp preview_command.cpp replay_command.cpp replay_log.cpp report_command.cpp
            scenario_command.cpp shrink_command.cpp what_if.cpp
    LINK brokersim::run_command brokersim::campaign brokersim::locate brokersim::import
         brokersim::shrink)

# brokersim_program_code(NAME SOURCES... LINK libraries...): all of a program but the name of its
# planted bug.
function(brokersim_program_code name)
    cmake_parse_arguments(ARG "" "" LINK ${ARGN})
    add_library(${name} OBJECT ${ARG_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PUBLIC ${ARG_LINK} brokersim::run_command brokersim::plain_broker
        brokersim::run)
    # A run allocates a few small blocks for each event. Sanitizers bring their own allocator.
    # libstdc++ comes first, because mimalloc's operator new aborts instead of throwing bad_alloc.
    if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
        target_sources(${name} PRIVATE allocator.cpp)
        target_link_libraries(${name} PUBLIC stdc++ ${MIMALLOC_LIBRARY})
    endif()
    brokersim_compile_fast(${name})
    target_precompile_headers(${name} REUSE_FROM broker_base)
endfunction()
brokersim_program_code(brokersim_run_main run_only.cpp)
brokersim_program_code(brokersim_main main.cpp enumerate_command.cpp live_cli.cpp mutants_cli.cpp
    LINK brokersim::commands brokersim::mutants brokersim::enumerate)
