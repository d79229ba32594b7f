# What earlier releases wrote, and a program that was written against their headers.
add_executable(released_program d0b4304/program.cpp)
target_link_libraries(released_program PRIVATE brokersim::sim)
# Its warnings are those of its author, and compiling it takes longer than running it.
target_compile_options(released_program PRIVATE -w -O0)
brokersim_pytest(SECOND_TIER TARGETS brokersim brokersim-search brokerd)
