brokersim_library(brokersim_locate brokersim::locate NOT_IN_RUNS
    SOURCES locate.cpp step_recorder.cpp suspicion.cpp
    LINK brokersim::findings brokersim::symbols)
