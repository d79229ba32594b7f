# Scenarios on real brokers.
if(NOT TARGET brokersim-live)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(mock_cluster mock_cluster.cpp)
target_link_libraries(mock_cluster PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
add_dependencies(mock_cluster live)
add_library(slow_connect MODULE slow_connect.cpp)
target_link_libraries(slow_connect PRIVATE brokersim_flags ${CMAKE_DL_LIBS})
target_compile_options(slow_connect PRIVATE -fno-sanitize=all)  # shells load it, too
function(brokersim_live_test name script)
    add_test(NAME ${name}
        COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script}
                $<TARGET_FILE:brokersim> $<TARGET_FILE:brokerd> $<TARGET_FILE:mock_cluster>
                $<TARGET_FILE:slow_connect>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 1800 COST 90)
endfunction()
brokersim_live_test("live: real brokers and clients get the verdicts of simulated ones"
    live_test.py)
brokersim_live_test("live: a user's cluster and commands" foreign_test.py)
brokersim_live_test("live: a round on a user's cluster says what it proved" proof_test.py)
