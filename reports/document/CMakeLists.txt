brokersim_library(brokersim_document brokersim::document NOT_IN_RUNS
    SOURCES document.cpp
    LINK brokersim::files fmt::fmt)
