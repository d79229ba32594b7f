# brokersim_add_system(NAME SOURCE...): builds the program NAME, which has the commands of brokersim
# and the system that one of the sources describes. NAME is an ordinary executable target.
function(brokersim_add_system name)
    get_property(shared GLOBAL PROPERTY BROKERSIM_SHARED_FILES)
    set(glue ${CMAKE_CURRENT_BINARY_DIR}/${name}_program.cpp)
    configure_file(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/own_program.cpp.in ${glue} @ONLY)
    add_executable(${name} ${ARGN} ${glue})
    target_link_libraries(${name} PRIVATE brokersim::commands)
    # For backtraces, and so that an error that AddressSanitizer finds ends only one node.
    target_compile_options(${name} PRIVATE -g -fsanitize-recover=address)
endfunction()
