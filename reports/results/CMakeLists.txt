brokersim_library(brokersim_results brokersim::results NOT_IN_RUNS
    SOURCES bugs.cpp bundle.cpp groups.cpp manifest.cpp merge.cpp reached_code.cpp results.cpp
            store.cpp summary.cpp summary_json.cpp
    LINK brokersim::diagnosis nlohmann_json::nlohmann_json SQLite::SQLite3)
