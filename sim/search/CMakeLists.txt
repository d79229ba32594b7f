brokersim_library(brokersim_search brokersim::search
    SOURCES corpus_file.cpp feedback.cpp searcher.cpp
    LINK brokersim::runner brokersim::symbols)
