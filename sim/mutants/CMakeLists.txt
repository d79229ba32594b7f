brokersim_library(brokersim_mutants brokersim::mutants NOT_IN_RUNS
    SOURCES detection.cpp listed_runs.cpp measure.cpp mutants_command.cpp needs.cpp patch_file.cpp
            patch_reach.cpp patched_build.cpp score.cpp scoreboard.cpp selection.cpp
    LINK brokersim::search)
