brokersim_library(brokersim_results brokersim::results NOT_IN_RUNS
    SOURCES attribution.cpp bugs.cpp bundle.cpp comparison.cpp discovery.cpp groups.cpp known.cpp
            manifest.cpp merge.cpp previous_campaign.cpp reached_code.cpp results.cpp store.cpp
            summary.cpp summary_json.cpp triage.cpp
    LINK brokersim::diagnosis nlohmann_json::nlohmann_json SQLite3::SQLite3)
