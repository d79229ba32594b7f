# Registers tests with ctest: brokersim_add_test() a command, brokersim_pytest() a folder of Python
# tests, and brokersim_test() of CMakeLists.txt a Catch2 program.
#
# All take these options, which become labels. `./dev test` reads the labels of the selected tests,
# and installs and builds nothing else.
#   SECOND_TIER        too expensive for every change; label second_tier instead of first_tier
#   TARGETS names...   build targets that the tests need; labels target:NAME
#   PACKAGES names...  Debian packages beyond those of the build; labels package:NAME
#   COST seconds       of a slow test: ctest starts the highest first
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# The first python3 on the PATH need not be the one that has Debian's packages.
function(brokersim_has_pytest result python)
    execute_process(COMMAND ${python} -c "import pytest" RESULT_VARIABLE failed ERROR_QUIET)
    if(failed)
        set(${result} FALSE PARENT_SCOPE)
    endif()
endfunction()
find_program(BROKERSIM_PYTEST_PYTHON python3 VALIDATOR brokersim_has_pytest)

set(timeout_seconds 1800)
set(second_tier_cost 10)
set(list_cases ${CMAKE_CURRENT_LIST_DIR}/list_cases.py)
# Other plugins of pytest would only slow the start of each case.
set(pytest_variables PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 BROKERSIM_BUILD=${PROJECT_BINARY_DIR})

# Tells ctest the name of every case. It compiles nothing, so a test can be selected before it is
# built.
add_custom_target(test_lists ALL)
# A case may have files as parameters, so pytest collects again whenever CMake has run.
set(configured ${CMAKE_CURRENT_BINARY_DIR}/configured)
file(TOUCH ${configured})

# Parses the arguments of the calling function into ARG_*, and sets `labels` and `cost`.
macro(brokersim_parse_test_options flags lists)
    cmake_parse_arguments(PARSE_ARGV 0 ARG "SECOND_TIER;${flags}" COST "TARGETS;PACKAGES;${lists}")
    list(TRANSFORM ARG_TARGETS PREPEND target:)
    list(TRANSFORM ARG_PACKAGES PREPEND package:)
    set(labels first_tier ${ARG_TARGETS} ${ARG_PACKAGES})
    if(ARG_SECOND_TIER)
        list(TRANSFORM labels REPLACE first_tier second_tier)
    endif()
    set(cost 0)
    if(ARG_COST)
        set(cost ${ARG_COST})
    endif()
endmacro()

# brokersim_add_test(NAME [options] COMMAND words...): runs in the root of the sources; exit code 77
# skips it. A target that the command names as $<TARGET_FILE:..> need not stand in TARGETS.
function(brokersim_add_test name)
    brokersim_parse_test_options("" COMMAND)
    string(REGEX MATCHALL "TARGET_FILE:[^>]+" programs "${ARG_COMMAND}")
    list(TRANSFORM programs REPLACE TARGET_FILE target)
    list(APPEND labels ${programs})
    # With `env`, `ctest -N` does not complain about programs that are not built yet.
    add_test(NAME ${name} COMMAND env ${ARG_COMMAND} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES
        LABELS "${labels}" COST ${cost} TIMEOUT ${timeout_seconds} SKIP_RETURN_CODE 77)
endfunction()

# Adds a test for each case that list_cases.py finds in FILES. A test is named PREFIX and the case,
# and runs COMMAND with the selector of the case. The caller has set `labels` and `cost`.
function(brokersim_add_cases name python framework)
    cmake_parse_arguments(PARSE_ARGV 3 ARG "" PREFIX "FILES;DEPENDS;COMMAND;PROPERTIES")
    set(list ${CMAKE_CURRENT_BINARY_DIR}/${name}.cases)
    add_custom_command(OUTPUT ${list}
        COMMAND env ${pytest_variables} ${python} -B ${list_cases} ${framework} ${list} ${ARG_FILES}
        DEPENDS ${list_cases} ${ARG_FILES} ${ARG_DEPENDS}
        COMMENT "Listing the cases of ${name}"
        VERBATIM)
    add_custom_target(${name}_cases DEPENDS ${list})
    add_dependencies(test_lists ${name}_cases)

    set(prefix ${ARG_PREFIX})
    list(JOIN ARG_COMMAND "]==] [==[" command)
    set(command "env [==[${command}]==]")
    list(JOIN ARG_PROPERTIES "]==] [==[" properties)
    set(properties "[==[${properties}]==]")
    file(READ ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/cases.cmake.in script)
    string(CONFIGURE "${script}" script @ONLY)
    file(GENERATE OUTPUT ${list}.cmake CONTENT "${script}")
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${list}.cmake)
endfunction()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cases.cmake.in)

# brokersim_pytest([options] [ENVIRONMENT NAME=VALUE...]): each case in the *_test.py files of the
# current folder becomes a test with its name in pytest, such as "command/hangs_test.py::test_hang".
# The marks of pytest.ini add to the options for a file or a case. environment.py reads the paths.
function(brokersim_pytest)
    brokersim_parse_test_options("" ENVIRONMENT)
    get_filename_component(folder ${CMAKE_CURRENT_SOURCE_DIR} NAME)
    if(NOT BROKERSIM_PYTEST_PYTHON)
        brokersim_add_test("${folder}: pytest is installed"
            COMMAND sh -c "echo python3-pytest is missing && test -z \"$CI\" && exit 77")
        return()
    endif()
    set(tests ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
    file(GLOB modules CONFIGURE_DEPENDS *.py)
    file(GLOB files *_test.py)
    brokersim_add_cases(pytest_${folder} ${BROKERSIM_PYTEST_PYTHON} pytest FILES ${files}
        DEPENDS ${modules} ${tests}/conftest.py ${tests}/pytest.ini ${configured}
        COMMAND ${pytest_variables} BROKERSIM=$<TARGET_FILE:brokersim>
                BROKERD=$<TARGET_FILE:brokerd> ${ARG_ENVIRONMENT}
                ${BROKERSIM_PYTEST_PYTHON} -B -m pytest -q
        PROPERTIES WORKING_DIRECTORY ${tests} SKIP_REGULAR_EXPRESSION "[\n][0-9]+ skipped in ")
endfunction()
