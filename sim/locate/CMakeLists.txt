# Alone and below the broker: in builds with BROKERSIM_LOCATE, the broker calls it.
add_library(brokersim_coverage STATIC coverage.cpp)
add_library(brokersim::coverage ALIAS brokersim_coverage)
set_target_properties(brokersim_coverage PROPERTIES EXPORT_NAME brokersim::coverage)
set_property(GLOBAL APPEND PROPERTY BROKERSIM_LIBRARIES brokersim_coverage)
target_link_libraries(brokersim_coverage PUBLIC brokersim_flags)
if(BROKERSIM_LOCATE)
    target_compile_definitions(brokersim_coverage PRIVATE BROKERSIM_LOCATE)
    target_link_libraries(broker_base PUBLIC brokersim_coverage)
endif()

brokersim_library(brokersim_locate brokersim::locate NOT_IN_RUNS SIM_HEADERS
    SOURCES locate.cpp step_recorder.cpp suspicion.cpp symbols.cpp
    LINK brokersim::harness brokersim::coverage)
