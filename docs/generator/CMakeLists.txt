# `cmake --build --preset release --target docs` writes the generated pages and the picture anew.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(reference_tables EXCLUDE_FROM_ALL tables.cpp)
target_link_libraries(reference_tables PRIVATE brokersim::scenario_tools broker::daemon)
brokersim_compile_fast(reference_tables)
target_precompile_headers(reference_tables REUSE_FROM broker_base)

add_custom_target(docs
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/generate.py ${PROJECT_BINARY_DIR}
    DEPENDS brokersim brokerd reference_tables
    USES_TERMINAL VERBATIM)
