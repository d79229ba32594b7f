# Mutation testing of the harness, for `./dev mutate`.

function(brokersim_has_libclang result python)
    execute_process(COMMAND ${python} -c "import clang.cindex" RESULT_VARIABLE failed ERROR_QUIET)
    if(failed)
        set(${result} FALSE PARENT_SCOPE)
    endif()
endfunction()
find_program(BROKERSIM_CLANG_PYTHON python3 VALIDATOR brokersim_has_libclang)
if(NOT BROKERSIM_CLANG_PYTHON)
    message(STATUS "python3-clang is missing: no mutation testing")
    add_subdirectory(sample)
    return()
endif()

# brokersim_with_switches(NAME PATH...): objects of the sources, with a switch for each mutation.
function(brokersim_with_switches name)
    list(TRANSFORM ARGN REPLACE "^.*/([^/]+)/[^/]+$" "\\1.cpp" OUTPUT_VARIABLE copies)
    list(REMOVE_DUPLICATES copies)
    list(TRANSFORM copies PREPEND ${CMAKE_CURRENT_BINARY_DIR}/)
    set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/instrument.py)
    add_custom_command(OUTPUT ${copies} mutations.json
        COMMAND ${BROKERSIM_CLANG_PYTHON} ${script} ${PROJECT_SOURCE_DIR}
                ${BROKERSIM_GCC_FOLDER} ${CMAKE_CURRENT_BINARY_DIR} ${ARGN}
        DEPENDS ${script} ${ARGN} VERBATIM)
    add_library(${name} OBJECT EXCLUDE_FROM_ALL ${copies})
    target_link_libraries(${name} PRIVATE broker::server)
    target_compile_options(${name} PRIVATE -w)
    set_target_properties(${name} PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
endfunction()

# The objects define every symbol of these libraries, so the linker never takes the originals.
set(paths "")
foreach(library IN LISTS BROKERSIM_BROKER_LOGIC)
    brokersim_sources_of(${library} sources)
    list(APPEND paths ${sources})
endforeach()
brokersim_with_switches(mutated_broker ${paths})

add_executable(mutation_search EXCLUDE_FROM_ALL search.cpp)
target_link_libraries(mutation_search
    PRIVATE mutated_broker brokersim::run brokersim::scenario_tools)
target_precompile_headers(mutation_search REUSE_FROM broker_base)

add_executable(mutated-brokersim EXCLUDE_FROM_ALL
    selected.cpp ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp)
target_link_libraries(mutated-brokersim PRIVATE mutated_broker brokersim_main)
set_target_properties(mutated-brokersim PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim)

add_subdirectory(sample)
