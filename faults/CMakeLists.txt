brokersim_library(brokersim_faults brokersim::faults
    SOURCES budget.cpp fault.cpp mutant_table.cpp
    LINK broker::base fmt::fmt)
# The table of planted bugs is generated from their patches.
target_include_directories(brokersim_faults PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutants)
set_source_files_properties(mutant_table.cpp PROPERTIES
    OBJECT_DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/mutants/mutant_table.inc)

add_subdirectory(engine)
add_subdirectory(kinds)
add_subdirectory(mutants)
