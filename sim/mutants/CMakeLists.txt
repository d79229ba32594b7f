brokersim_library(brokersim_mutants brokersim::mutants NOT_IN_RUNS SIM_HEADERS
    SOURCES measure.cpp mutants_command.cpp patch_file.cpp patched_build.cpp pins.cpp score.cpp
            scoreboard.cpp selection.cpp
    LINK brokersim::harness)
