brokersim_library(brokersim_terms brokersim::terms NOT_IN_RUNS
    SOURCES exhibit.cpp rules.cpp
    LINK fmt::fmt)
