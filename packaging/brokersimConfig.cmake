# Finds what the installed libraries of brokersim link, then the libraries.
include(CMakeFindDependencyMacro)
find_dependency(fmt 9)
find_dependency(nlohmann_json 3.11)
find_dependency(SQLite3 3.40)
find_dependency(ZLIB)
include(${CMAKE_CURRENT_LIST_DIR}/brokersimTargets.cmake)
# The argument for set_shared_files() of files/installation.h.
get_filename_component(brokersim_SHARED_FILES
    "${CMAKE_CURRENT_LIST_DIR}/../../../share/brokersim" ABSOLUTE)
set_property(GLOBAL PROPERTY BROKERSIM_SHARED_FILES ${brokersim_SHARED_FILES})
include(${CMAKE_CURRENT_LIST_DIR}/add_system.cmake)
