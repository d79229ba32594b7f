brokersim_library(brokersim_history brokersim::history
    SOURCES ack_gap.cpp equal_payloads.cpp equal_sends.cpp flat_json.cpp history.cpp
            history_read.cpp
            history_read_groups.cpp history_read_header.cpp history_read_plain.cpp
            history_read_world.cpp history_write.cpp
            loose_sends.cpp names.cpp pairing.cpp plain_op.cpp send_rates.cpp unknowns.cpp
    LINK broker::base brokersim::files)
