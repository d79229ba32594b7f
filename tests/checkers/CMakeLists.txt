# Tests of the checkers: each patch of faults/mutants/checker plants one defect in the judge or the
# simulator, and each witness that it names must then fail (checkers.py).
#
# Only the patched file is compiled: its object defines every symbol of the original, so the linker
# never pulls the original from its archive. All other objects are those of the tests, of brokersim,
# or of the planted broker bug that a witness names.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(checker_names
    checks-stripped
    disk-never-tears
    duplicate-without-copy
    effect-claimed-without-copy
    judge-ack-without-offset-ignored
    judge-acked-offset-compared
    judge-assign-resets-positions
    judge-crossed-off-at-first-read
    judge-duplicates-legal-without-idempotence
    judge-failed-taken-for-unknown
    judge-log-start-forgotten
    judge-one-report-per-reader
    judge-order-of-the-container
    judge-redelivery-called-duplicate
    judge-unknown-taken-for-failed
    judge-void-and-excused-ignored
    leader-is-oldest-term
    liveness-not-asserted
    log-shape-returns-silently
    power-loss-keeps-all
    state-persists-as-one-unit
    violation-swallowed)

# Build types in which a CHECK must trip; a patch that breaks CHECK names them as witnesses.
set(canary_plain -O0)
set(canary_optimised -O3 -DNDEBUG)
foreach(type plain optimised)
    add_executable(check_canary_${type} check_canary.cpp)
    target_compile_options(check_canary_${type} PRIVATE ${canary_${type}})
    target_link_libraries(check_canary_${type} PRIVATE broker::base)
    add_test(NAME "checkers: a CHECK trips in the ${type} build" COMMAND check_canary_${type})
endforeach()

# Generates the patched source. #line keeps the original's path in CHECK texts and debuggers. No
# fuzz: a patch that fits only approximately is stale. If only the header of a patch changes,
# nothing is compiled again. Below the defect's own folder, the path is that of the original, so
# that the folder can precede the sources in the include path.
function(plant_defect name patch result)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    brokersim_patched_source(${patch} source)
    file(RELATIVE_PATH original ${PROJECT_SOURCE_DIR} ${source})
    set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name}/${original})
    get_filename_component(folder ${planted} DIRECTORY)
    add_custom_command(OUTPUT ${planted}
        COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
        COMMAND patch --fuzz=0 --silent --no-backup-if-mismatch --reject-file=-
                --output=${planted}.new --input=${patch} ${source}
        COMMAND sed -i "1i #line 1 \"${source}\"" ${planted}.new
        COMMAND ${CMAKE_COMMAND} -E copy_if_different ${planted}.new ${planted}
        DEPENDS ${patch} ${source}
        COMMENT "Planting ${name}"
        VERBATIM)
    # Removed code often leaves something unused.
    set_source_files_properties(${planted} PROPERTIES COMPILE_OPTIONS -w)
    set(${result} ${planted} PARENT_SCOPE)
endfunction()

# The executable for one witness of a defect: `test PROGRAM NAME`, `canary TYPE`, `bug ID`,
# `void SCENARIO` or `red SCENARIO`.
function(add_witness name planted witness)
    string(REGEX MATCH "^([a-z]+) ([A-Za-z0-9_]+)" ignored "${witness}")
    set(kind ${CMAKE_MATCH_1})
    set(subject ${CMAKE_MATCH_2})
    set(object checker-${name})
    if(kind STREQUAL "canary")
        set(target ${name}-${subject})
        if(NOT TARGET ${target})
            # The defect is in a header, which must be found before the one of the sources.
            add_executable(${target} check_canary.cpp ${planted})
            target_include_directories(${target} BEFORE PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${name})
            target_compile_options(${target} PRIVATE ${canary_${subject}})
            target_link_libraries(${target} PRIVATE broker::base)
        endif()
        return()
    endif()
    if(NOT TARGET ${object})
        add_library(${object} OBJECT ${planted})
        brokersim_compile_fast(${object})
        target_precompile_headers(${object} REUSE_FROM brokersim_oracle)
        target_link_libraries(${object} PRIVATE brokersim::sim)
    endif()
    if(kind STREQUAL "test")
        set(target ${subject}-${name})
        set(objects $<TARGET_OBJECTS:${subject}>)
        set(libraries $<TARGET_PROPERTY:${subject},LINK_LIBRARIES>)
    elseif(kind STREQUAL "bug")
        get_property(bug GLOBAL PROPERTY brokersim_mutant_${subject})
        set(target brokersim-${name}-${subject})
        get_property(objects GLOBAL PROPERTY "objects of ${bug}")
        set(libraries brokersim_main)
        set(baseline brokersim-${bug})  # checkers.py runs it too
    else()
        set(target brokersim-${name})
        set(objects $<TARGET_OBJECTS:brokersim>)
        set(libraries brokersim_main)
    endif()
    if(NOT TARGET ${target})
        add_executable(${target} $<TARGET_OBJECTS:${object}> ${objects})
        target_link_libraries(${target} PRIVATE ${libraries})
        target_link_options(${target} PRIVATE -Wl,--strip-debug)  # which halves the time
        if(kind STREQUAL "bug")
            add_dependencies(${target} ${baseline})
        endif()
    endif()
endfunction()

if(NOT BROKERSIM_PLANTS)
    return()
endif()
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
foreach(name IN LISTS checker_names)
    set(patch ${PROJECT_SOURCE_DIR}/faults/mutants/checker/${name}.patch)
    plant_defect(${name} ${patch} planted)
    file(STRINGS ${patch} witnesses REGEX "^# witness: ")
    foreach(witness IN LISTS witnesses)
        string(REPLACE "# witness: " "" witness "${witness}")
        add_witness(${name} ${planted} "${witness}")
    endforeach()
    file(STRINGS ${patch} id REGEX "^# id: " LIMIT_COUNT 1)
    string(REPLACE "# id: " "" id "${id}")
    add_test(NAME "checkers: ${id} ${name}"
        COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checkers.py ${patch}
                ${CMAKE_CURRENT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
endforeach()
