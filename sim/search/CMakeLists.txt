brokersim_library(brokersim_search brokersim::search SIM_HEADERS
    SOURCES corpus_file.cpp feature_table.cpp feedback.cpp searcher.cpp
    LINK brokersim::harness brokersim::symbols)
