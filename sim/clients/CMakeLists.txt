brokersim_library(brokersim_clients brokersim::clients
    SOURCES admin_calls.cpp admin_client.cpp answer_parts.cpp batch_compression.cpp batch_names.cpp
            client.cpp metadata_cache.cpp error_meaning.cpp
            fetched_records.cpp offset_request.cpp payload.cpp prober.cpp producer.cpp
            producer_retries.cpp producer_takeover.cpp reader.cpp record_times.cpp recorder.cpp
            send_history.cpp wrong_calls.cpp
    LINK brokersim::devices brokersim::diagnosis broker::partition)
