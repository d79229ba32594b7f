brokersim_library(brokersim_engine brokersim::engine
    SOURCES host_clock.cpp spill_file.cpp state_tree.cpp work_text.cpp
    LINK brokersim::scenarios broker::env)
