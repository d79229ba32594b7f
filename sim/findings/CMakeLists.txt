brokersim_library(brokersim_findings brokersim::findings NOT_IN_RUNS
    SOURCES bundle.cpp comparison.cpp run_text.cpp subject.cpp
    LINK brokersim::selection brokersim::inspect)
