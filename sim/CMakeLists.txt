# The folders in the order of dependencies: each may use only those above it in this
# list. tests/house/includes.py applies the same table to every #include.
add_subdirectory(engine)
add_subdirectory(devices)
add_subdirectory(rules)
add_subdirectory(kernel)
add_subdirectory(clients)
add_subdirectory(oracle)
add_subdirectory(drills)
add_subdirectory(world)
add_subdirectory(run)
add_subdirectory(inspect)
add_subdirectory(enumerate)
add_subdirectory(process)
add_subdirectory(planted)
add_subdirectory(selection)
add_subdirectory(findings)
add_subdirectory(runner)
add_subdirectory(coverage)
add_subdirectory(locate)
add_subdirectory(search)
add_subdirectory(campaign)
add_subdirectory(mutants)
add_subdirectory(live)
add_subdirectory(command)

# The target that the manual names: a run with all its dependencies, and the judge of histories.
add_library(brokersim_sim INTERFACE)
target_link_libraries(brokersim_sim
    INTERFACE brokersim::run brokersim::check brokersim::temporary_file)
add_library(brokersim::sim ALIAS brokersim_sim)

# `mutants run --patch` compiles this file alone, with the name of the planted bug.
set_source_files_properties(command/planted.cpp PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
add_executable(brokersim command/planted.cpp)
target_link_libraries(brokersim PRIVATE brokersim_main)
# Only its command `run`, for the first verdict of `./dev run`.
add_executable(brokersim-run command/planted.cpp)
target_link_libraries(brokersim-run PRIVATE brokersim_run_main)
# All of it with a broker that reports its coverage: the worker of a guided search.
add_executable(brokersim-search command/planted.cpp)
target_link_libraries(brokersim-search PRIVATE covered_broker brokersim_main)
add_custom_command(TARGET brokersim-search POST_BUILD
    COMMAND brokersim-search code-map $<TARGET_FILE:brokersim-search>.map VERBATIM)
# All of it with a broker whose variables a debugger can see, for `replay --debug`. These objects
# define every symbol of their libraries, so the program never takes the originals.
add_executable(brokersim-debug EXCLUDE_FROM_ALL command/planted.cpp)
foreach(library IN LISTS BROKERSIM_BROKER_LOGIC)
    brokersim_sources_of(${library} sources)
    add_library(debuggable_${library} OBJECT EXCLUDE_FROM_ALL ${sources})
    # GCC tracks the variables of {fmt}, which asks for -Og. gdb would then take the whole file for
    # optimised, and stop in each function before its arguments are in place.
    target_compile_options(debuggable_${library} PRIVATE
        -O0 -g -w $<$<CXX_COMPILER_ID:GNU>:-fno-var-tracking>)
    target_link_libraries(debuggable_${library} PRIVATE ${library})
    set_target_properties(debuggable_${library} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
    target_sources(brokersim-debug PRIVATE $<TARGET_OBJECTS:debuggable_${library}>)
endforeach()
target_link_libraries(brokersim-debug PRIVATE brokersim_main)
if(TARGET brokersim_live)
    add_executable(brokersim-live command/live_main.cpp command/live_cli.cpp command/planted.cpp)
    target_link_libraries(brokersim-live PRIVATE brokersim::live brokersim::run_command)
    brokersim_compile_fast(brokersim-live)
    target_precompile_headers(brokersim-live REUSE_FROM broker_base)
    # With the brokers of the incident, whose scenarios people try first.
    add_custom_target(live DEPENDS brokersim-live brokerd)
    if(BROKERSIM_PLANTS)
        add_dependencies(live
            brokerd-write-skipped-promise-kept brokerd-shutdown-writes-twice)
    endif()
endif()
