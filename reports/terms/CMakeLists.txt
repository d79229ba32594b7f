brokersim_library(brokersim_terms brokersim::terms NOT_IN_RUNS
    SOURCES rules.cpp
    LINK fmt::fmt)
