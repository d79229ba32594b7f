# The same seed gives the same trace hash in other environments and from other compilers.
# Builds without tests have this target, too.
add_executable(trace_hashes EXCLUDE_FROM_ALL trace_hashes.cpp)
target_link_libraries(trace_hashes PRIVATE brokersim::enumerate)
target_precompile_headers(trace_hashes REUSE_FROM brokersim_oracle)
if(NOT BROKERSIM_TESTS)
    return()
endif()

add_test(NAME "determinism: one hash per seed in every environment"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh environments $<TARGET_FILE:brokersim>)
add_test(NAME "determinism: one hash per seed from every build"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh builds $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR}/build)
add_test(NAME "determinism: no result depends on uninitialised memory"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh memory $<TARGET_FILE:brokersim>)
set_tests_properties("determinism: one hash per seed in every environment"
    "determinism: one hash per seed from every build"
    "determinism: no result depends on uninitialised memory"
    PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1800 COST 30)

add_test(NAME "determinism: a program that plays other runs is refused"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh program $<TARGET_FILE:brokersim>
            ${CMAKE_CURRENT_SOURCE_DIR}/other_hashes.sh)
set_tests_properties("determinism: a program that plays other runs is refused" PROPERTIES
    ENVIRONMENT "PROGRAM=$<TARGET_FILE:brokersim>;BROKERSIM_TAG=pr"
    PASS_REGULAR_EXPRESSION "DIFFERS program")
