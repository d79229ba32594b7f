# Real brokers and the clients that people use. Packages: dev; kafkajs: build/clients.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(RDKAFKA_INCLUDE_DIR AND RDKAFKA_LIBRARY)
    add_executable(rdkafka_producer rdkafka_producer.cpp)
    target_link_libraries(rdkafka_producer PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
    add_library(full_disk MODULE full_disk.cpp)
    target_link_libraries(full_disk PRIVATE brokersim_flags)
    add_library(many_addresses MODULE many_addresses.cpp)
    target_link_libraries(many_addresses PRIVATE brokersim_flags)
    add_dependencies(rdkafka_producer full_disk many_addresses)
    set(producer $<TARGET_FILE:rdkafka_producer>)
else()
    set(producer missing)
endif()
# Tests of higher cost start first. These mostly wait, so the processors idle if one comes last.
function(brokersim_clients_test name cost script)
    add_test(NAME "clients: ${name}"
        COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script}
                $<TARGET_FILE:brokerd> ${producer} ${PROJECT_SOURCE_DIR}/build/clients)
    set_tests_properties("clients: ${name}" PROPERTIES TIMEOUT 1800 COST ${cost})
endfunction()
brokersim_clients_test("brokerd loses no message of theirs, and doubles none" 110 clients_test.py)
brokersim_clients_test("brokerd answers them as Kafka does, within its budgets" 40 answers_test.py)
brokersim_clients_test("brokerd serves them when disks, space or descriptors run short" 60
    shortage_test.py)
brokersim_clients_test("they continue in order after brokerd has forgotten them" 5
    forgetting_test.py)
brokersim_clients_test("they read every record of a restored log" 28 restore_test.py)
brokersim_clients_test("brokerd reports wrong directories and flags" 10 mistakes_test.py)
brokersim_clients_test("brokerd finds its peers by name, and stops when its terminal closes" 10
    machine_test.py)
add_test(NAME "clients: what the recorder writes of brokerd is judged"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/recorder_test.py
            $<TARGET_FILE:brokerd> $<TARGET_FILE:brokersim> ${PROJECT_SOURCE_DIR})
set_tests_properties("clients: what the recorder writes of brokerd is judged"
    PROPERTIES TIMEOUT 1800)
