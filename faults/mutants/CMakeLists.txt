# The planted bugs: one NAME.patch each, which changes functions of one source file of the broker.
#
# merge.py puts all bugs of a compilation unit into one copy of it, each behind a switch. That copy
# defines every symbol of the unit, so the linker never takes the original from its archive; all
# other objects are those of the clean program. brokersim-NAME is a symbolic link to the result,
# and the name of the link selects the bug (sim/planted/name_from_link.cpp).
#
# Targets, none of them part of `all`:
#   brokersim-NAME  the simulator with the bug; `mutants` builds all of these
#   run-NAME        the same with only the command `run`, for brokersim-run
#   brokerd-NAME    the real broker with the bug, for `brokersim live`
set(merge ${CMAKE_CURRENT_SOURCE_DIR}/merge.py)
set(programs_folder ${PROJECT_BINARY_DIR}/sim/mutants)

# brokersim_planted_program(TARGET UNIT MAIN): links the objects MAIN with the bugs of UNIT.
function(brokersim_planted_program target unit main)
    add_executable(${target} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${unit}>)
    target_link_libraries(${target} PRIVATE ${main} brokersim_name_from_link)
    set_target_properties(${target} PROPERTIES LINKER_LANGUAGE CXX
        RUNTIME_OUTPUT_DIRECTORY ${programs_folder})
endfunction()

# brokersim_planted_unit(SOURCE RESULT): the object library with all bugs of the unit of SOURCE.
# Its programs are RESULT_brokersim, RESULT_run and RESULT_brokerd.
function(brokersim_planted_unit source result)
    get_property(sources GLOBAL PROPERTY "unit of ${source}")
    if(NOT sources)  # the source is gone, which fails only the build of its bugs
        set(sources ${source})
    endif()
    list(GET sources 0 first)
    file(RELATIVE_PATH unit ${PROJECT_SOURCE_DIR}/broker_core ${first})
    string(REGEX REPLACE "\\.cpp$" "" unit ${unit})
    string(MAKE_C_IDENTIFIER planted_${unit} unit)
    set(${result} ${unit} PARENT_SCOPE)
    if(TARGET ${unit})
        return()
    endif()
    set(inputs ${sources})
    foreach(path IN LISTS sources)
        get_property(patches GLOBAL PROPERTY "patches of ${path}")
        list(APPEND inputs ${patches})
    endforeach()
    add_custom_command(OUTPUT ${unit}.cpp
        COMMAND python3 ${merge} ${PROJECT_SOURCE_DIR} ${unit}.cpp ${inputs}
        DEPENDS ${merge} ${inputs}
        VERBATIM)
    add_library(${unit} OBJECT EXCLUDE_FROM_ALL ${unit}.cpp)
    set_target_properties(${unit} PROPERTIES UNITY_BUILD OFF)
    set_property(GLOBAL APPEND PROPERTY BROKERSIM_PLANTED_UNITS ${unit})
    # Removed code often leaves something unused.
    target_compile_options(${unit} PRIVATE -w ${brokersim_reports_code})
    target_link_libraries(${unit} PRIVATE broker::server)
    target_precompile_headers(${unit} REUSE_FROM broker_base)

    brokersim_planted_program(${unit}_brokersim ${unit} brokersim_main)
    brokersim_planted_program(${unit}_run ${unit} brokersim_run_main)
    brokersim_planted_program(${unit}_brokerd ${unit} brokerd_main)
    target_link_options(${unit}_run PRIVATE -Wl,--strip-debug)
    target_link_options(${unit}_brokerd PRIVATE -Wl,--strip-debug)
    if(NOT BROKERSIM_LOCATE)  # without line tables it links in half the time
        target_link_options(${unit}_brokersim PRIVATE -Wl,--strip-debug)
    endif()
endfunction()

add_custom_target(mutants)
set(mutant_rows "")
file(GLOB names RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.patch)
list(TRANSFORM names REPLACE "\\.patch$" "")
list(SORT names)
foreach(name IN LISTS names)
    set(patch ${CMAKE_CURRENT_SOURCE_DIR}/${name}.patch)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    file(STRINGS ${patch} id_line REGEX "^# id: " LIMIT_COUNT 1)
    string(REPLACE "# id: " "" id "${id_line}")
    string(APPEND mutant_rows "MutantRow{\"${id}\", \"${name}\"},\n")
    if(NOT BROKERSIM_PLANTS)
        continue()
    endif()
    brokersim_patched_source(${patch} source)
    brokersim_planted_unit(${source} unit)
    set_property(GLOBAL PROPERTY "planted bug ${id}" ${name} ${unit})
    file(STRINGS ${patch} by_dialogue REGEX "^# tier: dialogue")
    if(by_dialogue)
        set_property(GLOBAL APPEND PROPERTY BROKERSIM_DIALOGUE_UNITS ${unit})
    endif()
    foreach(kind brokersim run brokerd)
        # If merge.py has left the bug out, grep prints the reason and the target fails.
        set(link ${programs_folder}/${kind}-${name})
        add_custom_command(OUTPUT ${link}
            COMMAND sh -c "! grep '^// ${name}.patch: ' ${unit}.cpp"
            COMMAND ln -sf ${unit}_${kind} ${link}
            DEPENDS ${unit}_${kind}
            VERBATIM)
        add_custom_target(${kind}-${name} DEPENDS ${link})
    endforeach()
    add_dependencies(mutants brokersim-${name})
endforeach()

# The command finds a mutant by its id or its name.
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/mutant_table.inc CONTENT "${mutant_rows}")
