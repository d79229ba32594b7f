add_executable(brokersim_bench bench_main.cpp)
target_link_libraries(brokersim_bench PRIVATE tested_sim)
add_executable(brokersim_bugs bugs_main.cpp)
target_link_libraries(brokersim_bugs PRIVATE tested_reports)
brokersim_compile_fast(brokersim_bugs)
foreach(program brokersim_bench brokersim_bugs)
    target_precompile_headers(${program} REUSE_FROM broker_base)
endforeach()

if(BROKERSIM_PLANTS)
    get_property(units GLOBAL PROPERTY BROKERSIM_PLANTED_UNITS)
    list(TRANSFORM units REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
    add_executable(brokersim-regressed EXCLUDE_FROM_ALL regressed.cpp ${units})
    target_link_libraries(brokersim-regressed PRIVATE brokersim_main)
    target_link_options(brokersim-regressed PRIVATE -Wl,--strip-debug)
    set_target_properties(brokersim-regressed PROPERTIES
        RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim)
endif()

# Speed must not leak away unnoticed. Debug builds and other compilers need other counts.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_FLAGS MATCHES "-O2")
    brokersim_add_test("bench: a standard run and check take no more instructions than accepted"
        SECOND_TIER PACKAGES valgrind COST 30
        COMMAND sh -c "command -v valgrind || exit 77 && exec \"$@\"" sh ${Python3_EXECUTABLE}
                ${CMAKE_CURRENT_SOURCE_DIR}/instructions.py $<TARGET_FILE:brokersim>)
endif()
