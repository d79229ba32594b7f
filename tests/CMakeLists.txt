# All tests. register.cmake explains the tiers and the [options] of a test.
include(register.cmake)

# brokersim_test(NAME [options] [SIM_HEADERS] SOURCES... LINK libraries...): a Catch2 program. Each
# TEST_CASE becomes the test "NAME:CASE". SIM_HEADERS: precompiles those of a run and a node, too.
function(brokersim_test name)
    brokersim_parse_test_options(SIM_HEADERS "SOURCES;LINK")
    add_executable(${name} ${ARG_SOURCES} ${PROJECT_SOURCE_DIR}/tests/support/rapidcheck_seed.cpp)
    target_link_libraries(${name} PRIVATE
        brokersim_flags ${ARG_LINK} Catch2::Catch2WithMain ${RAPIDCHECK_LIBRARY})
    brokersim_compile_fast(${name})  # the tested code keeps the flags of its build
    # An unexpected exception ends the test case, not only its assertion, which compiles faster.
    target_compile_definitions(${name} PRIVATE CATCH_CONFIG_FAST_COMPILE)
    if(CMAKE_CXX_FLAGS MATCHES "-O2")  # Catch2 names the lines; debuggers get the preset debug
        target_compile_options(${name} PRIVATE -g0)
    endif()
    if(name STREQUAL test_base)
        # Without Catch2, whose CHECK must be defined after that of the broker.
        target_precompile_headers(${name} PRIVATE ${BROKERSIM_HEADERS} <rapidcheck.h>)
    elseif(ARG_SIM_HEADERS)
        target_precompile_headers(${name} REUSE_FROM test_headers)
        # In a build without precompiled headers, the broker's CHECK must still be defined before
        # that of Catch2, which then replaces it.
        set_target_properties(${name} PROPERTIES
            UNITY_BUILD_CODE_BEFORE_INCLUDE "#include \"broker_core/base/check.h\"")
    else()
        target_precompile_headers(${name} REUSE_FROM test_base)
    endif()

    list(APPEND labels target:${name})
    list(FILTER ARG_SOURCES INCLUDE REGEX "_test\\.cpp$")
    list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
    # Tests find their data relative to the root, also when run by hand, so no absolute path is
    # compiled in.
    brokersim_add_cases(${name} ${Python3_EXECUTABLE} catch2 PREFIX "${name}:" FILES ${ARG_SOURCES}
        COMMAND $<TARGET_FILE:${name}> --warn NoTests
        PROPERTIES WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    list(FILTER ARGN INCLUDE REGEX "^SECOND_TIER$")
    brokersim_add_test("${name}:ctest knows every case of the program" ${ARGN}
        COMMAND ${Python3_EXECUTABLE} ${list_cases} compare $<TARGET_FILE:${name}> ${ARG_SOURCES})
endfunction()

# Each unit of these tests would parse them for five seconds.
add_library(test_headers OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp)
target_link_libraries(test_headers PRIVATE brokersim_flags)
brokersim_compile_fast(test_headers)
target_precompile_headers(test_headers PRIVATE ${BROKERSIM_HEADERS}
    ${PROJECT_SOURCE_DIR}/broker_core/broker/node.h ${PROJECT_SOURCE_DIR}/sim/run.h
    ${PROJECT_SOURCE_DIR}/scenarios/src/format/run_config.h)

# All code that tests call.
add_library(tested_reports INTERFACE)
target_link_libraries(tested_reports INTERFACE brokersim::pages brokersim::check)
add_library(tested_sim INTERFACE)
target_link_libraries(tested_sim INTERFACE brokersim::commands brokersim::mutants
    brokersim::enumerate)

add_subdirectory(bench)
add_subdirectory(broker_core)
add_subdirectory(checkers)
add_subdirectory(command)
add_subdirectory(clients)
add_subdirectory(compile_fail)
add_subdirectory(contract)
add_subdirectory(determinism)
add_subdirectory(docs)
add_subdirectory(faults)
add_subdirectory(files)
add_subdirectory(fuzz)
add_subdirectory(house)
add_subdirectory(live)
add_subdirectory(mutation)
add_subdirectory(packaging)
add_subdirectory(released)
add_subdirectory(reports)
add_subdirectory(sim)
add_subdirectory(scenarios)
