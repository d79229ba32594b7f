brokersim_library(brokersim_harness brokersim::harness NOT_IN_RUNS SIM_HEADERS
    SOURCES bundle.cpp event_log.cpp preview.cpp regress.cpp run_alone.cpp run_text.cpp
            scenario_files.cpp scenario_runs.cpp seed_outcome.cpp seed_plan.cpp subject.cpp
    LINK brokersim::play brokersim::reports brokersim::planted brokersim::temporary_file)
