# Two exhaustive searches, each with its own small model.
set_source_files_properties(vote_budget_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
brokersim_test(test_faults
    SOURCES budget_test.cpp vote_budget_test.cpp
    LINK brokersim::faults)
add_test(NAME "mutants: merged bugs behave like their patched sources"
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/merge_test.py ${CMAKE_CXX_COMPILER})
