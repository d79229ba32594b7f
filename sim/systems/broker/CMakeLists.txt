# Part of brokersim itself, so that the planted bugs are in it too.
brokersim_library(brokersim_plain_broker brokersim::plain_broker
    SOURCES disk.cpp facts.cpp plain_broker.cpp
    LINK broker::server)
