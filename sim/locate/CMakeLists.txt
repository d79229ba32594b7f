brokersim_library(brokersim_locate brokersim::locate NOT_IN_RUNS
    SOURCES locate.cpp suspicion.cpp
    LINK brokersim::runner brokersim::symbols)
