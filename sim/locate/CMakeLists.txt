brokersim_library(brokersim_locate brokersim::locate NOT_IN_RUNS SIM_HEADERS
    SOURCES locate.cpp step_recorder.cpp suspicion.cpp
    LINK brokersim::harness brokersim::symbols)
