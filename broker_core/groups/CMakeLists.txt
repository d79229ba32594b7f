brokersim_library(broker_groups broker::groups
    SOURCES coordinator.cpp generation_table.cpp group.cpp offset_rewrite.cpp offset_table.cpp
            consumer_protocol.cpp expiry.cpp pending_ids.cpp roster.cpp
    LINK broker::partition broker::protocol fmt::fmt)
