brokersim_library(brokersim_enumerate brokersim::enumerate
    SOURCES cluster_enumeration.cpp log_enumeration.cpp log_machine.cpp log_model.cpp
    LINK brokersim::run)
