# The same seed gives the same trace hash in other environments and from other compilers.
# Builds without tests have this target, too.
add_executable(trace_hashes EXCLUDE_FROM_ALL trace_hashes.cpp)
target_link_libraries(trace_hashes PRIVATE brokersim::enumerate brokersim::plain_broker)
target_precompile_headers(trace_hashes REUSE_FROM broker_base)
if(NOT BROKERSIM_TESTS)
    return()
endif()

set(compare ${CMAKE_CURRENT_SOURCE_DIR}/determinism.sh)
brokersim_add_test("determinism: one hash per seed in every environment" COST 30
    COMMAND ${compare} environments $<TARGET_FILE:brokersim>)

# For a test with the label other_presets, `./dev test` builds trace_hashes in BROKERSIM_PRESETS.
set(name "determinism: one hash per seed from every build")
brokersim_add_test(${name} SECOND_TIER PACKAGES clang-22 libclang-rt-22-dev COST 30
    COMMAND ${compare} builds $<TARGET_FILE:brokersim> ${PROJECT_SOURCE_DIR}/build)
set_property(TEST ${name} APPEND PROPERTY LABELS other_presets)

brokersim_add_test("determinism: no result depends on uninitialised memory"
    SECOND_TIER PACKAGES valgrind COST 30
    COMMAND ${compare} memory $<TARGET_FILE:brokersim>)

set(name "determinism: a program that plays other runs is refused")
brokersim_add_test(${name}
    COMMAND PROGRAM=$<TARGET_FILE:brokersim> BROKERSIM_TAG=pr
            ${compare} program $<TARGET_FILE:brokersim> ${CMAKE_CURRENT_SOURCE_DIR}/other_hashes.sh)
set_property(TEST ${name} PROPERTY PASS_REGULAR_EXPRESSION "DIFFERS program")
