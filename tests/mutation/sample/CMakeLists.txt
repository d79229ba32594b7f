# The tools on a small sample: the broker with switches takes two minutes to compile.
brokersim_pytest(SECOND_TIER TARGETS sample_search PACKAGES clang-22 python3-clang-22)
if(NOT BROKERSIM_CLANG_PYTHON)
    return()
endif()

brokersim_with_switches(mutated_sample ${CMAKE_CURRENT_SOURCE_DIR}/sample.cpp)
add_executable(sample_search ../search.cpp sample_run.cpp)
target_link_libraries(sample_search
    PRIVATE mutated_sample brokersim::play brokersim::scenario_tools)
target_precompile_headers(sample_search REUSE_FROM test_headers)
brokersim_compile_fast(sample_search)
set_target_properties(sample_search PROPERTIES OUTPUT_NAME mutation_search)
