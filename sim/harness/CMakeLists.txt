brokersim_library(brokersim_harness brokersim::harness NOT_IN_RUNS
    SOURCES bundle.cpp event_log.cpp run_text.cpp scenario_files.cpp scenario_runs.cpp
            seed_outcome.cpp seed_plan.cpp
    LINK brokersim::play brokersim::run_page brokersim::planted brokersim::temporary_file)
brokersim_library(brokersim_subjects brokersim::subjects NOT_IN_RUNS
    SOURCES preview.cpp regress.cpp run_alone.cpp subject.cpp
    LINK brokersim::harness brokersim::shrink)
# Apart from the rest, because brokersim::sim offers it to programs without the command line.
brokersim_library(brokersim_temporary_file brokersim::temporary_file NOT_IN_RUNS
    SOURCES temporary_file.cpp
    LINK brokersim::engine)
