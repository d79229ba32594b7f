# Real brokers and real clients. Only this folder needs librdkafka.
if(NOT RDKAFKA_INCLUDE_DIR OR NOT RDKAFKA_LIBRARY)
    message(STATUS "librdkafka is not installed: `brokersim live` is not built")
    return()
endif()
brokersim_library(brokersim_live brokersim::live NOT_IN_RUNS
    SOURCES broker_commands.cpp broker_probe.cpp broker_socket.cpp cluster_fit.cpp
            earlier_rounds.cpp failover.cpp final_read.cpp foreign_brokers.cpp foreign_topics.cpp
            kafka.cpp kafka_access.cpp live_clients.cpp live_cluster.cpp live_command.cpp
            live_groups.cpp live_hosts.cpp live_members.cpp live_run.cpp live_text.cpp
            live_world.cpp local_brokers.cpp member_link.cpp member_log.cpp member_program.cpp
            observations.cpp playable.cpp probe_gaps.cpp proxies.cpp resend_bounds.cpp
            shell_command.cpp stretch.cpp transactor.cpp
    LINK brokersim::runner brokersim::run brokersim::check brokersim::pages broker::daemon
         ${RDKAFKA_LIBRARY} ${RE2_LIBRARY})
