brokersim_library(brokersim_process brokersim::process NOT_IN_RUNS
    SOURCES exit_code.cpp own_executable.cpp print.cpp
            run_program.cpp stop_signal.cpp subprocess.cpp watched_process.cpp
            worker_count.cpp workers.cpp
    LINK brokersim::files brokersim::engine)
# Apart from the rest, because brokersim::sim offers it to programs without the command line.
brokersim_library(brokersim_temporary_file brokersim::temporary_file NOT_IN_RUNS
    SOURCES temporary_file.cpp
    LINK brokersim::engine)
