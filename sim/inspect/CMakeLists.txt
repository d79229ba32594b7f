brokersim_reflects(wire_text.cpp)
brokersim_library(brokersim_inspect brokersim::inspect NOT_IN_RUNS
    SOURCES causes.cpp inspector.cpp investigation.cpp step_text.cpp wire_text.cpp
    LINK brokersim::play brokersim::run_page)
