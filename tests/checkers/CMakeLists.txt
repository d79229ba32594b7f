# Tests of the checkers: each patch of faults/mutants/checker plants one defect in the judge or the
# simulator, and each witness that it names must then fail (checkers_test.py).
#
# All defects are compiled together (faults/mutants/merge.py), and a variable of the environment
# selects one. Their object defines every symbol of the patched sources, so the linker never takes
# those from their archives. All other objects are those of the tests, of brokersim, or of the
# planted bug of the broker that a witness names.

# Build types in which a CHECK must trip; a patch that breaks CHECK names them as witnesses.
set(canary_plain -O0)
set(canary_optimised -O3 -DNDEBUG)
foreach(type plain optimised)
    add_executable(check_canary_${type} check_canary.cpp)
    target_compile_options(check_canary_${type} PRIVATE ${canary_${type}})
    target_link_libraries(check_canary_${type} PRIVATE broker::base)
    brokersim_add_test("checkers: a CHECK trips in the ${type} build"
        COMMAND $<TARGET_FILE:check_canary_${type}>)
endforeach()

# A defect in a header cannot be merged. Its patched copy lies below a folder that precedes the
# sources in the include path.
function(add_canary name patch type)
    brokersim_patched_source(${patch} source)
    file(RELATIVE_PATH original ${PROJECT_SOURCE_DIR} ${source})
    set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name}-${type}.headers/${original})
    get_filename_component(folder ${planted} DIRECTORY)
    add_custom_command(OUTPUT ${planted}
        COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
        COMMAND patch --fuzz=0 --silent --no-backup-if-mismatch --reject-file=-
                --output=${planted} --input=${patch} ${source}
        DEPENDS ${patch} ${source}
        VERBATIM)
    add_executable(${name}-${type} check_canary.cpp ${planted})
    target_include_directories(${name}-${type} BEFORE
        PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${name}-${type}.headers)
    target_compile_options(${name}-${type} PRIVATE ${canary_${type}})
    target_link_libraries(${name}-${type} PRIVATE broker::base)
endfunction()

# The executable for one witness: `test PROGRAM NAME`, `bug ID`, `void SCENARIO` or `red SCENARIO`.
function(add_witness kind subject)
    if(kind STREQUAL "test")
        set(target defects-${subject})
        set(objects $<TARGET_OBJECTS:${subject}>)
        set(libraries $<TARGET_PROPERTY:${subject},LINK_LIBRARIES>)
    elseif(kind STREQUAL "bug")
        get_property(bug GLOBAL PROPERTY "planted bug ${subject}")
        list(POP_FRONT bug name unit)
        set(target defects-${subject})
        set(objects $<TARGET_OBJECTS:${unit}> ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp)
        set(definitions BROKERSIM_MUTANT="${name}")
        set(libraries brokersim_main)
    else()
        set(target defects-brokersim)
        set(objects $<TARGET_OBJECTS:brokersim>)
        set(libraries brokersim_main)
    endif()
    if(NOT TARGET ${target})
        add_executable(${target} $<TARGET_OBJECTS:defects> ${objects})
        target_link_libraries(${target} PRIVATE ${libraries} brokersim::sim)
        target_compile_definitions(${target} PRIVATE ${definitions})
        target_link_options(${target} PRIVATE -Wl,--strip-debug)  # which halves the time
    endif()
endfunction()

if(NOT BROKERSIM_PLANTS)
    return()
endif()
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
set(inputs "")
file(GLOB patches ${PROJECT_SOURCE_DIR}/faults/mutants/checker/*.patch)
foreach(patch IN LISTS patches)
    cmake_path(GET patch STEM name)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    brokersim_patched_source(${patch} source)
    if(source MATCHES "\\.cpp$")
        list(APPEND inputs ${patch} ${source})
    endif()
    file(STRINGS ${patch} witnesses REGEX "^# witness: ")
    foreach(witness IN LISTS witnesses)
        string(REGEX MATCH "^# witness: ([a-z]+) ([A-Za-z0-9_]+)" ignored "${witness}")
        if(CMAKE_MATCH_1 STREQUAL "canary")
            add_canary(${name} ${patch} ${CMAKE_MATCH_2})
        else()
            add_witness(${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
        endif()
    endforeach()
endforeach()
brokersim_pytest(SECOND_TIER)

# The dialogue tests with the planted bugs of the tier `dialogue` (dialogues_test.py).
get_property(units GLOBAL PROPERTY BROKERSIM_DIALOGUE_UNITS)
list(REMOVE_DUPLICATES units)
list(TRANSFORM units REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
add_executable(planted-dialogues planted_by_environment.cpp $<TARGET_OBJECTS:test_raft> ${units})
target_link_libraries(planted-dialogues PRIVATE $<TARGET_PROPERTY:test_raft,LINK_LIBRARIES>)

list(REMOVE_DUPLICATES inputs)
set(merge ${PROJECT_SOURCE_DIR}/faults/mutants/merge.py)
add_custom_command(OUTPUT defects.cpp
    COMMAND Python3::Interpreter ${merge} --defects ${PROJECT_SOURCE_DIR} defects.cpp ${inputs}
    DEPENDS ${merge} ${inputs}
    VERBATIM)
add_library(defects OBJECT defects.cpp)
set_target_properties(defects PROPERTIES UNITY_BUILD OFF)
brokersim_compile_fast(defects)
target_compile_options(defects PRIVATE -w)  # removed code often leaves something unused
target_precompile_headers(defects REUSE_FROM test_headers)
target_link_libraries(defects PRIVATE brokersim::sim)
