# The adapters that come with brokersim. The program loads one when a scenario names its system.
add_custom_target(systems ALL)

function(brokersim_module name library)
    add_library(brokersim-${name} MODULE ${ARGN})
    target_link_libraries(brokersim-${name} PRIVATE brokersim_flags ${library})
    set_target_properties(brokersim-${name} PROPERTIES
        PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim)
    add_dependencies(systems brokersim-${name})
    set_property(GLOBAL APPEND PROPERTY BROKERSIM_MODULES brokersim-${name})
endfunction()

brokersim_module(sqlite SQLite3::SQLite3 sqlite/sqlite_log.cpp sqlite/vfs.cpp)
if(RAFT_LIBRARY)
    brokersim_module(libraft ${RAFT_LIBRARY} libraft/node.cpp)
endif()
