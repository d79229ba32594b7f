# Alone and below the broker: in builds with BROKERSIM_LOCATE, the broker calls it.
add_library(brokersim_coverage STATIC coverage.cpp)
add_library(brokersim::coverage ALIAS brokersim_coverage)
set_property(GLOBAL APPEND PROPERTY BROKERSIM_LIBRARIES brokersim_coverage)
target_link_libraries(brokersim_coverage PUBLIC brokersim_flags)
if(BROKERSIM_LOCATE)
    target_compile_definitions(brokersim_coverage PRIVATE BROKERSIM_COVERAGE)
    target_link_libraries(broker_base PUBLIC brokersim_coverage)
endif()

brokersim_library(brokersim_symbols brokersim::symbols NOT_IN_RUNS
    SOURCES changed_lines.cpp code_map.cpp
    LINK brokersim::coverage brokersim::planted)

# A second copy of the broker, which reports its basic blocks. Its objects define every symbol of
# their libraries, so a program that has them never takes the originals.
add_library(covered_callback OBJECT EXCLUDE_FROM_ALL coverage.cpp)
target_compile_definitions(covered_callback PRIVATE BROKERSIM_COVERAGE)
target_link_libraries(covered_callback PRIVATE brokersim_flags)
add_library(covered_broker INTERFACE)
target_sources(covered_broker INTERFACE $<TARGET_OBJECTS:covered_callback>)
# A tail call of the callback would report the block of the caller. A function that is inlined
# everywhere would leave a copy that never runs. With a precompiled header, g++ would ignore these
# options.
set(options -fsanitize-coverage=trace-pc -g1 -w -fno-optimize-sibling-calls)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND options -fno-inline-functions -fno-inline-small-functions
        -fno-inline-functions-called-once -fno-partial-inlining -fno-ipa-icf -fno-tree-tail-merge)
endif()
foreach(library IN LISTS BROKERSIM_BROKER_LOGIC)
    brokersim_sources_of(${library} sources)
    add_library(covered_${library} OBJECT EXCLUDE_FROM_ALL ${sources})
    target_compile_options(covered_${library} PRIVATE ${options})
    target_link_libraries(covered_${library} PRIVATE ${library})
    set_target_properties(covered_${library} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
    target_sources(covered_broker INTERFACE $<TARGET_OBJECTS:covered_${library}>)
endforeach()
set_target_properties(covered_callback PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
