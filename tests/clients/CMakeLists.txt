# Real brokers and the clients that people use. `./dev test` installs kafkajs in build/clients.
if(RDKAFKA_INCLUDE_DIR AND RDKAFKA_LIBRARY)
    add_executable(rdkafka_producer rdkafka_producer.cpp)
    target_link_libraries(rdkafka_producer PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
    add_executable(rdkafka_consumer rdkafka_consumer.cpp)
    target_link_libraries(rdkafka_consumer PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
    add_library(full_disk MODULE full_disk.cpp)
    target_link_libraries(full_disk PRIVATE brokersim_flags)
    add_library(many_addresses MODULE many_addresses.cpp)
    target_link_libraries(many_addresses PRIVATE brokersim_flags)
    add_dependencies(rdkafka_producer rdkafka_consumer full_disk many_addresses)
endif()
# These tests mostly wait, so they start early: the processors would idle if one came last.
brokersim_pytest(SECOND_TIER COST 20
    TARGETS brokerd rdkafka_producer PACKAGES kcat python3-kafka kafkajs)
