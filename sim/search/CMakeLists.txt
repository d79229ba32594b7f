brokersim_library(brokersim_search brokersim::search
    SOURCES corpus_file.cpp feature_table.cpp feedback.cpp searcher.cpp
    LINK brokersim::runner brokersim::symbols)
