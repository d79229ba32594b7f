brokersim_library(brokersim_selection brokersim::selection NOT_IN_RUNS
    SOURCES expectations.cpp scenarios.cpp
    LINK brokersim::play brokersim::planted brokersim::results)
