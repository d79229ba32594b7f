# What earlier releases wrote, and a program that was written against their headers.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(released_program d0b4304/program.cpp)
target_link_libraries(released_program PRIVATE brokersim::sim)
# Its warnings are those of its author, and compiling it takes longer than running it.
target_compile_options(released_program PRIVATE -w -O0)
add_test(NAME "released: what a release wrote opens, and its scripts go on working"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/released_test.py
            $<TARGET_FILE:brokersim> $<TARGET_FILE:brokerd> $<TARGET_FILE:released_program>
            ${PROJECT_SOURCE_DIR})
set_tests_properties("released: what a release wrote opens, and its scripts go on working"
    PROPERTIES TIMEOUT 1800 COST 180)
