brokersim_library(brokersim_rules brokersim::rules
    SOURCES mechanism.cpp symptoms.cpp violation.cpp
    LINK broker::base brokersim::terms)
