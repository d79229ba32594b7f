brokersim_library(brokersim_planted brokersim::planted NOT_IN_RUNS
    SOURCES mutant.cpp mutant_build.cpp patch_file.cpp source_id.cpp
    LINK brokersim::process brokersim::faults)

add_custom_target(brokersim_source_id
    COMMAND ${CMAKE_COMMAND} -DSOURCE_DIR=${PROJECT_SOURCE_DIR}
            -DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/source_id.inc
            -P ${CMAKE_CURRENT_SOURCE_DIR}/source_id.cmake
    BYPRODUCTS ${CMAKE_CURRENT_BINARY_DIR}/source_id.inc
    COMMENT "Identity of the sources")
add_dependencies(brokersim_planted brokersim_source_id)
set_source_files_properties(source_id.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}
    OBJECT_DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/source_id.inc)

# For the programs that hold several planted bugs (faults/mutants/CMakeLists.txt).
add_library(brokersim_name_from_link OBJECT EXCLUDE_FROM_ALL name_from_link.cpp)
target_link_libraries(brokersim_name_from_link PUBLIC brokersim::process)
brokersim_compile_fast(brokersim_name_from_link)
target_precompile_headers(brokersim_name_from_link REUSE_FROM broker_base)
