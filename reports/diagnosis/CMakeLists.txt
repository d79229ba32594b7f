brokersim_library(brokersim_diagnosis brokersim::diagnosis NOT_IN_RUNS
    SOURCES diagnosis.cpp explain.cpp futures.cpp group_explanation.cpp headline.cpp ladder.cpp
            lanes.cpp timeline.cpp
    LINK brokersim::judge brokersim::terms brokersim::document)
