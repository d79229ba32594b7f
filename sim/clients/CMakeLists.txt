brokersim_library(brokersim_clients brokersim::clients
    SOURCES admin_calls.cpp admin_client.cpp answer_parts.cpp batch_compression.cpp
            batch_writer.cpp
            client.cpp client_roster.cpp kafka_clients.cpp kafka_system.cpp member_set.cpp
            metadata_cache.cpp error_meaning.cpp setting.cpp
            fetched_records.cpp payload.cpp prober.cpp producer.cpp
            reader.cpp record_times.cpp recorder.cpp
            send_history.cpp
            group/application.cpp group/assignors.cpp group/consumer.cpp
            group/consumer_protocol.cpp group/coordinator_link.cpp group/fetcher.cpp
            group/group_admin.cpp group/group_history.cpp group/member.cpp
            group/member_offsets.cpp group/membership.cpp
    LINK brokersim::kernel brokersim::diagnosis broker::partition broker::protocol broker::topics)
