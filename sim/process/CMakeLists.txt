brokersim_library(brokersim_process brokersim::process NOT_IN_RUNS
    SOURCES cgroup_limits.cpp colour.cpp exit_code.cpp next_build.cpp own_executable.cpp pool.cpp
            print.cpp process_clock.cpp run_program.cpp run_progress.cpp stop_signal.cpp
            subprocess.cpp watched_process.cpp worker_count.cpp worker_process.cpp
    LINK brokersim::files brokersim::engine)
