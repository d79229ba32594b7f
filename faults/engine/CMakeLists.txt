brokersim_library(brokersim_fault_engine brokersim::fault_engine
    SOURCES cut.cpp fault_engine.cpp reach.cpp target_finder.cpp
    LINK brokersim::devices)
