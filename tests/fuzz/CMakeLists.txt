# brokersim_fuzzer(NAME SOURCE CORPUS LINK libraries...): NAME_replay runs the corpus in every
# build; with BROKERSIM_FUZZ and clang, NAME is the fuzzer itself, run with the corpus' folder.
function(brokersim_fuzzer name source corpus)
    cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
    add_executable(${name}_replay ${source} replay.cpp)
    target_link_libraries(${name}_replay PRIVATE brokersim_flags ${ARG_LINK})
    brokersim_compile_fast(${name}_replay)
    target_precompile_headers(${name}_replay REUSE_FROM broker_base)
    if(BROKERSIM_TESTS)
        brokersim_add_test("fuzz: the corpus of ${name}"
            COMMAND $<TARGET_FILE:${name}_replay> ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${corpus})
    endif()
    if(BROKERSIM_FUZZ)
        add_executable(${name} ${source})
        target_link_libraries(${name} PRIVATE brokersim_flags ${ARG_LINK})
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    endif()
endfunction()

brokersim_fuzzer(wire_fuzzer wire_fuzzer.cpp wire LINK broker::protocol broker::partition)
brokersim_fuzzer(recovery_fuzzer recovery_fuzzer.cpp recovery LINK broker::wal)
brokersim_fuzzer(history_fuzzer history_fuzzer.cpp history LINK brokersim::check)
# libFuzzer on the scenario parser, with every source of the parser instrumented:
#   cmake --preset fuzz && cmake --build --preset fuzz --target scenario_fuzz
#   build/fuzz/tests/fuzz/scenario_fuzz -max_total_time=600 FINDINGS tests/fuzz/corpus
if(BROKERSIM_FUZZ)
    if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
        message(FATAL_ERROR "BROKERSIM_FUZZ needs clang")
    endif()
    add_executable(scenario_fuzz EXCLUDE_FROM_ALL scenario_fuzz.cpp)
    target_link_libraries(scenario_fuzz PRIVATE brokersim::scenarios)
    target_link_options(scenario_fuzz PRIVATE -fsanitize=fuzzer)
endif()
