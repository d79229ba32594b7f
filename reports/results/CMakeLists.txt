brokersim_library(brokersim_results brokersim::results NOT_IN_RUNS
    SOURCES bundle.cpp groups.cpp results.cpp upgrade.cpp
    LINK brokersim::diagnosis nlohmann_json::nlohmann_json)
brokersim_library(brokersim_summary brokersim::summary NOT_IN_RUNS
    SOURCES bugs.cpp comparison.cpp manifest.cpp merge.cpp reached_code.cpp store.cpp summary.cpp
            summary_json.cpp triage.cpp
    LINK brokersim::results SQLite3::SQLite3)
