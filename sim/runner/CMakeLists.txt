brokersim_library(brokersim_runner brokersim::runner NOT_IN_RUNS
    SOURCES protocol.cpp runner.cpp worker.cpp
    LINK brokersim::findings brokersim::temporary_file)
