brokersim_test(test_scenarios
    SOURCES
        author_test.cpp documents_test.cpp draw_test.cpp generator.cpp groups_test.cpp
        hostile_test.cpp json_reader_test.cpp json_schema.cpp keys_test.cpp layout_test.cpp
        library_test.cpp schema_test.cpp suggest_test.cpp variation_test.cpp
    LINK brokersim::scenario_tools fmt::fmt)
target_compile_definitions(test_scenarios PRIVATE
    BROKERSIM_DATADRIVEN_DIR="tests/datadriven"
    BROKERSIM_FUZZ_CORPUS_DIR="tests/fuzz/corpus"
    BROKERSIM_LIBRARY_DIR="scenarios/library")
