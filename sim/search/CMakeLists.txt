brokersim_library(brokersim_search brokersim::search
    SOURCES corpus_file.cpp
    LINK brokersim::runner brokersim::symbols)
