# Two exhaustive searches, each with its own small model.
set_source_files_properties(vote_budget_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
brokersim_test(test_faults
    SOURCES budget_test.cpp vote_budget_test.cpp
    LINK brokersim::faults)
brokersim_pytest(SECOND_TIER ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
