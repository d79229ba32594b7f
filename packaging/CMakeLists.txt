# What `cmake --install` and `cpack` put below the prefix. brokersim finds its scenarios in
# ../share/brokersim, brokerd beside itself.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(installed brokersim brokersim-search brokerd)
if(TARGET brokersim-live)
    list(APPEND installed brokersim-live)
endif()
list(TRANSFORM installed REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE programs)

get_property(modules GLOBAL PROPERTY BROKERSIM_MODULES)
list(TRANSFORM modules REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE module_files)

# The programs themselves describe their options.
set(described "")
function(describe program form file)
    set(script ${CMAKE_CURRENT_SOURCE_DIR}/describe.py)
    add_custom_command(OUTPUT ${file}
        COMMAND Python3::Interpreter -B ${script} ${form} $<TARGET_FILE:${program}> ${file}
        DEPENDS ${program} ${script} help_text.py
        COMMENT "Describing ${program}: ${file}"
        VERBATIM)
    set(described ${described} ${CMAKE_CURRENT_BINARY_DIR}/${file} PARENT_SCOPE)
endfunction()
describe(brokersim man brokersim.1)
describe(brokerd man brokerd.1)
describe(brokersim bash brokersim)
describe(brokersim zsh _brokersim)
describe(brokersim fish brokersim.fish)
add_custom_target(brokersim_described ALL DEPENDS ${described})
add_custom_target(installable)
add_dependencies(installable ${installed} ${modules} brokersim_described)

configure_file(install_steps.cmake.in install_steps.cmake @ONLY)
set(steps ${CMAKE_CURRENT_BINARY_DIR}/install_steps.cmake)
install(SCRIPT ${steps} ALL_COMPONENTS)
set(build_installable
    "brokersim_build_first(installable \"${programs};${module_files};${described}\")")
install(CODE "${build_installable}")

install(TARGETS ${installed} DESTINATION bin)
install(TARGETS ${modules} DESTINATION lib/brokersim)
install(FILES $<TARGET_FILE:brokersim-search>.map DESTINATION share/brokersim)
set(here ${CMAKE_CURRENT_BINARY_DIR})
install(FILES ${here}/brokersim.1 ${here}/brokerd.1 DESTINATION share/man/man1)
install(FILES ${here}/brokersim DESTINATION share/bash-completion/completions)
install(FILES ${here}/_brokersim DESTINATION share/zsh/vendor-completions)
install(FILES ${here}/brokersim.fish DESTINATION share/fish/vendor_completions.d)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios/library
    ${PROJECT_SOURCE_DIR}/scenarios/regressions ${PROJECT_SOURCE_DIR}/scenarios/systems
    ${PROJECT_SOURCE_DIR}/scenarios/live
    DESTINATION share/brokersim/scenarios FILES_MATCHING PATTERN "*.json" PATTERN "*.jsonc"
    PATTERN "*.jsonl" PATTERN own EXCLUDE)
# The headers of some are scenarios.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/faults/mutants DESTINATION share/brokersim/faults
    FILES_MATCHING PATTERN "*.patch" PATTERN checker EXCLUDE)
install(FILES ${PROJECT_SOURCE_DIR}/scenarios/scenario.v1.schema.json
    DESTINATION share/brokersim/scenarios)
install(FILES ${PROJECT_SOURCE_DIR}/reports/import/recorder.py
    DESTINATION share/brokersim/reports/import)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/sim/campaign/ready DESTINATION share/brokersim/sim/campaign
    USE_SOURCE_PERMISSIONS PATTERN __pycache__ EXCLUDE)
install(CODE [[brokersim_install_manual("${CMAKE_INSTALL_PREFIX}/share/brokersim")]])

# Planted bugs, on request: cmake --install FOLDER --component planted. They are not part of `all`.
if(BROKERSIM_PLANTS)
    install(CODE "
        file(GLOB built ${PROJECT_BINARY_DIR}/sim/mutants/brokersim-*)
        if(NOT built)
            message(FATAL_ERROR
                \"build them first: cmake --build --preset release --target mutants\")
        endif()"
        COMPONENT planted EXCLUDE_FROM_ALL)
    install(DIRECTORY ${PROJECT_BINARY_DIR}/sim/mutants/ DESTINATION lib/brokersim
        USE_SOURCE_PERMISSIONS COMPONENT planted EXCLUDE_FROM_ALL
        FILES_MATCHING REGEX "/broker(sim|d)-[^/]*$" REGEX "/planted_[^/]*_broker(sim|d)$"
        PATTERN CMakeFiles EXCLUDE)
endif()

# For find_package(brokersim), on request: cmake --install FOLDER --component development. One
# archive has all libraries, and a program takes from it what it calls. Real clients and brokerd
# stay out.
get_property(libraries GLOBAL PROPERTY BROKERSIM_LIBRARIES)
list(REMOVE_ITEM libraries brokersim_live broker_posix broker_daemon)
list(TRANSFORM libraries REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
add_library(installable_libraries STATIC EXCLUDE_FROM_ALL ${libraries})
set_target_properties(installable_libraries PROPERTIES OUTPUT_NAME brokersim LINKER_LANGUAGE CXX)
set(development COMPONENT development EXCLUDE_FROM_ALL)
set(config lib/cmake/brokersim)
install(CODE "brokersim_build_first(installable_libraries $<TARGET_FILE:installable_libraries>)"
    ${development})
install(FILES $<TARGET_FILE:installable_libraries> DESTINATION lib ${development})
set(linked ${CONTEXT_LIBRARY} ${CSV_LIBRARY} ${EDLIB_LIBRARY} ${GLIB_LIBRARY} ${ISAL_LIBRARY}
    ${LZ4_LIBRARY} ${RE2_LIBRARY} ${SIMDJSON_LIBRARY} ${SNAPPY_LIBRARY} ${ZSTD_LIBRARY} stdc++exp)
configure_file(brokersimConfig.cmake.in brokersimConfig.cmake @ONLY)
foreach(folder broker_core faults files reports scenarios sim)
    install(DIRECTORY ${PROJECT_SOURCE_DIR}/${folder} DESTINATION include/brokersim ${development}
        FILES_MATCHING PATTERN "*.h")
endforeach()
include(CMakePackageConfigHelpers)
write_basic_package_version_file(brokersimConfigVersion.cmake COMPATIBILITY SameMinorVersion)
install(FILES add_system.cmake own_program.cpp.in ${here}/brokersimConfig.cmake
    ${CMAKE_CURRENT_BINARY_DIR}/brokersimConfigVersion.cmake
    DESTINATION ${config} ${development})

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PACKAGE_CONTACT "The maintainers of brokersim")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "deterministic simulation of a replicated broker")
set(CPACK_PACKAGE_DESCRIPTION
    "Runs a Kafka-like replicated broker in one process, on a virtual clock, disk and network,
breaks that world, and names every acknowledged message that was lost or duplicated.")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
configure_file(dependencies.cmake.in dependencies.cmake.in @ONLY)
file(GENERATE OUTPUT dependencies.cmake INPUT ${CMAKE_CURRENT_BINARY_DIR}/dependencies.cmake.in)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_BINARY_DIR}/dependencies.cmake)
include(CPack)
# A package of their own: cpack --config FOLDER/CPackPlanted.cmake
configure_file(CPackPlanted.cmake.in ${PROJECT_BINARY_DIR}/CPackPlanted.cmake @ONLY)
