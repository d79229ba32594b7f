brokersim_library(brokersim_process brokersim::process NOT_IN_RUNS
    SOURCES answers_apart.cpp cgroup_limits.cpp colour.cpp cpu_limit.cpp exit_code.cpp
            hard_deadline.cpp next_build.cpp on_all_cores.cpp own_executable.cpp print.cpp
            process_clock.cpp run_program.cpp signal_relay.cpp stop_signal.cpp worker_count.cpp
            worker_process.cpp
    LINK brokersim::files brokersim::engine)

# Apart from the rest, because brokersim::sim offers it to programs without the command line.
brokersim_library(brokersim_temporary_file brokersim::temporary_file NOT_IN_RUNS
    SOURCES temporary_file.cpp
    LINK brokersim::engine)
