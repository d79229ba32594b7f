brokersim_library(brokersim_search brokersim::search SIM_HEADERS
    SOURCES cluster_state.cpp corpus_file.cpp feature_table.cpp feedback.cpp scenario_shares.cpp
        searcher.cpp
    LINK brokersim::harness brokersim::symbols)
