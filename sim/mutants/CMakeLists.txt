brokersim_library(brokersim_mutants brokersim::mutants NOT_IN_RUNS
    SOURCES detection.cpp measure.cpp mutants_command.cpp needs.cpp score.cpp
            selection.cpp
    LINK brokersim::search)
