# Real brokers and the clients that people use. Packages: dev; kafkajs: build/clients.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(RDKAFKA_INCLUDE_DIR AND RDKAFKA_LIBRARY)
    add_executable(rdkafka_producer rdkafka_producer.cpp)
    target_link_libraries(rdkafka_producer PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
    add_library(full_disk MODULE full_disk.cpp)
    target_link_libraries(full_disk PRIVATE brokersim_flags)
    add_dependencies(rdkafka_producer full_disk)
    set(producer $<TARGET_FILE:rdkafka_producer>)
else()
    set(producer missing)
endif()
add_test(NAME "clients: brokerd loses no message of theirs, and doubles none"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/clients_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: brokerd loses no message of theirs, and doubles none"
    PROPERTIES TIMEOUT 1800 COST 110)
add_test(NAME "clients: brokerd answers them as Kafka does, within its budgets"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/answers_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: brokerd answers them as Kafka does, within its budgets"
    PROPERTIES TIMEOUT 1800 COST 40)
add_test(NAME "clients: brokerd serves them when disks, space or descriptors run short"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/shortage_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: brokerd serves them when disks, space or descriptors run short"
    PROPERTIES TIMEOUT 1800 COST 60)
add_test(NAME "clients: they continue in order after brokerd has forgotten them"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/forgetting_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: they continue in order after brokerd has forgotten them"
    PROPERTIES TIMEOUT 1800)
add_test(NAME "clients: they read every record of a restored log"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/restore_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: they read every record of a restored log" PROPERTIES TIMEOUT 1800)
add_test(NAME "clients: brokerd reports wrong directories and flags"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mistakes_test.py
            $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
set_tests_properties("clients: brokerd reports wrong directories and flags"
    PROPERTIES TIMEOUT 1800)
add_test(NAME "clients: what the recorder writes of brokerd is judged"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/recorder_test.py
            $<TARGET_FILE:brokerd> $<TARGET_FILE:brokersim> ${PROJECT_SOURCE_DIR})
set_tests_properties("clients: what the recorder writes of brokerd is judged"
    PROPERTIES TIMEOUT 1800)
