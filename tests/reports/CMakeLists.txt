# A unit of its own: its Json is another type than that of the tests.
add_library(reference_judge STATIC
    reference_judge.cpp reference_node_rules.cpp reference_rules.cpp reference_unknown.cpp
    reference_transactions.cpp)
target_link_libraries(reference_judge PUBLIC tested_reports)
target_precompile_headers(reference_judge REUSE_FROM broker_base)
brokersim_compile_fast(reference_judge)

brokersim_test(test_reports
    SOURCES history_generator.cpp legal_history.cpp group_model.cpp judge_groups_test.cpp
            group_explanation_test.cpp transaction_model.cpp edn_test.cpp
            judge_datadriven_test.cpp judge_property_test.cpp judge_mistakes_test.cpp
            matching_test.cpp ordinary_messages_test.cpp
            packed_findings_test.cpp bugs_test.cpp triage_test.cpp final_reads_test.cpp
            ack_gap_test.cpp
            lists_test.cpp lists_property_test.cpp
            check_test.cpp campaign_results_test.cpp jepsen_test.cpp ladder_test.cpp page_test.cpp
            history_test.cpp names_test.cpp pairing_test.cpp upgrade_test.cpp
    LINK reference_judge brokersim::import)
target_compile_definitions(test_reports PRIVATE
    BROKERSIM_JUDGE_CASES="tests/datadriven/judge")

# Not a test: prints the speed of the judge.
add_executable(judge_bench EXCLUDE_FROM_ALL judge_bench.cpp)
target_link_libraries(judge_bench PRIVATE tested_reports)

# The picture of a run in a browser.
brokersim_pytest(SECOND_TIER TARGETS brokersim mutants PACKAGES chromium-headless-shell)
