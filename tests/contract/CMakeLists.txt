# The same tests for every disk: the simulated one and real files.
brokersim_test(test_contract
    SOURCES disk_contract_test.cpp disk_traces_test.cpp log_contract_test.cpp process_death_test.cpp
            posix_disk_test.cpp
    LINK broker::posix brokersim::devices)
