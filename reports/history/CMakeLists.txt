brokersim_library(brokersim_history brokersim::history
    SOURCES ack_gap.cpp history.cpp history_write.cpp names.cpp pairing.cpp send_rates.cpp
            transactions.cpp
    LINK broker::base brokersim::files)
brokersim_library(brokersim_history_reader brokersim::history_reader
    SOURCES edn.cpp equal_payloads.cpp equal_sends.cpp history_read.cpp history_read_groups.cpp
            history_read_header.cpp history_read_jepsen.cpp history_read_world.cpp loose_sends.cpp
            unknowns.cpp
    LINK brokersim::history ${SIMDJSON_LIBRARY})
