# brokersim: a deterministic simulation test harness for a replicated broker.
cmake_minimum_required(VERSION 4.4)
project(brokersim VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a scanned source joins no unit
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(oldest_GNU 16)
set(oldest_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${oldest_${CMAKE_CXX_COMPILER_ID}}")
    message(FATAL_ERROR "brokersim needs GCC ${oldest_GNU} or Clang ${oldest_Clang}, or newer, but "
        "${CMAKE_CXX_COMPILER} has version ${CMAKE_CXX_COMPILER_VERSION}")
endif()

# Clang takes the standard library of the g++ on the PATH. It would choose the system's, which may
# be older.
if(PROJECT_IS_TOP_LEVEL)
    execute_process(COMMAND g++ -print-libgcc-file-name
        OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
    cmake_path(GET libgcc PARENT_PATH BROKERSIM_GCC_FOLDER)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
        string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${BROKERSIM_GCC_FOLDER}")
    endif()
endif()

list(APPEND CMAKE_MODULE_PATH /usr/lib/cmake/Catch2)

option(BROKERSIM_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(BROKERSIM_FUZZ "Build the fuzz targets (clang)" OFF)
option(BROKERSIM_PLANTS "Build so that planted bugs can replace single sources of the broker"
    ${PROJECT_IS_TOP_LEVEL})
option(BROKERSIM_LOCATE "Let the broker report which of its code runs (sim/locate)" OFF)
set(BROKERSIM_PROFILE "" CACHE FILEPATH "Profile of the training preset, for the campaign preset")
set(brokersim_reports_code "")
if(BROKERSIM_LOCATE)
    set(brokersim_reports_code -fsanitize-coverage=trace-pc)
endif()

# Compilers spend most of their time on headers, so several sources form a unit, which is compiled
# as one. A planted bug replaces a whole unit, so sources with planted bugs form small units of
# their own, and so do those with defects of the checkers.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 40)
set(BROKERSIM_PLANTED_UNIT_SIZE 6)

# brokersim_patched_source(PATCH RESULT): the path of the source that the patch changes.
function(brokersim_patched_source patch result)
    file(STRINGS ${patch} source REGEX "^--- a/" LIMIT_COUNT 1)
    string(REGEX REPLACE "^--- a/([^\t ]*).*" "${PROJECT_SOURCE_DIR}/\\1" source "${source}")
    set(${result} ${source} PARENT_SCOPE)
endfunction()

set(patches_folder ${PROJECT_SOURCE_DIR}/faults/mutants)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
    ${patches_folder} ${patches_folder}/checker)
set(BROKERSIM_WITH_DEFECTS "")
if(BROKERSIM_PLANTS)
    file(GLOB patches ${patches_folder}/*.patch)
    foreach(patch IN LISTS patches)
        brokersim_patched_source(${patch} source)
        set_property(GLOBAL APPEND PROPERTY "patches of ${source}" ${patch})
    endforeach()
    # Also without tests: the warnings of the optimiser depend on the units, so users must build
    # the units that were tested.
    file(GLOB patches ${patches_folder}/checker/*.patch)
    foreach(patch IN LISTS patches)
        brokersim_patched_source(${patch} source)
        list(APPEND BROKERSIM_WITH_DEFECTS ${source})
    endforeach()
endif()

# All dependencies are found here; folders only link them.
find_package(fmt 9 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(CLI11 2 REQUIRED)
find_package(SQLite3 3.40 REQUIRED)
find_path(PCG_INCLUDE_DIR pcg_random.hpp REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(GLIB REQUIRED glib-2.0>=2.74)
find_library(GLIB_LIBRARY glib-2.0 REQUIRED)
find_library(SIMDJSON_LIBRARY simdjson REQUIRED)
find_library(ISAL_LIBRARY isal REQUIRED)
find_library(EDLIB_LIBRARY libedlib.a REQUIRED)
find_library(MIMALLOC_LIBRARY mimalloc REQUIRED)
find_library(CSV_LIBRARY csv REQUIRED)
find_library(RE2_LIBRARY re2 REQUIRED)
# Static, so that machines which only run the programs need no Boost.
find_library(CONTEXT_LIBRARY libboost_context.a REQUIRED)
# The codecs of Kafka's record batches. Not every system has CMake packages for them.
find_package(ZLIB REQUIRED)
find_library(SNAPPY_LIBRARY snappy REQUIRED)
find_library(LZ4_LIBRARY lz4 REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
# Real Kafka clients, for live runs and tests; everything else builds without them.
find_path(RDKAFKA_INCLUDE_DIR librdkafka/rdkafka.h)
find_library(RDKAFKA_LIBRARY rdkafka)
# Only for its adapter.
find_library(RAFT_LIBRARY raft)

# The language level, the warnings and the flags of every target. Programs that use the installed
# libraries get neither the warnings nor what concerns only this build.
add_library(brokersim_flags INTERFACE)
target_compile_features(brokersim_flags INTERFACE cxx_std_23)
target_include_directories(brokersim_flags INTERFACE
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include/brokersim>)
target_link_libraries(brokersim_flags INTERFACE fmt::fmt)
target_include_directories(brokersim_flags SYSTEM INTERFACE
    "$<BUILD_INTERFACE:${GLIB_INCLUDE_DIRS}>")
if(PROJECT_IS_TOP_LEVEL)  # a program that fetches brokersim chooses its own warnings
    set(warnings
        -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wold-style-cast
        -Wnon-virtual-dtor -Woverloaded-virtual -Wcast-align -Wimplicit-fallthrough -Wswitch-enum
        -Wextra-semi -Wno-missing-field-initializers -Werror)
    target_compile_options(brokersim_flags INTERFACE "$<BUILD_INTERFACE:${warnings}>")
endif()
target_compile_options(brokersim_flags INTERFACE
    # Objects do not depend on the folder, so that clones can share a compiler cache.
    $<BUILD_INTERFACE:-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND PROJECT_IS_TOP_LEVEL)
    # -Wnull-dereference needs the optimiser and has false positives for inlined containers at -O2.
    # When several sources are compiled as one, -Wshadow and -Wsubobject-linkage treat them as
    # headers.
    set(warnings -Wshadow=local -Wno-subobject-linkage -Wduplicated-cond -Wduplicated-branches
        -Wlogical-op)
    # With more memory the compiler collects garbage less often, which saves a tenth of its time.
    set(memory --param=ggc-min-heapsize=400000 --param=ggc-min-expand=200)
    target_compile_options(brokersim_flags INTERFACE "$<BUILD_INTERFACE:${warnings};${memory}>")
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
        # Vector stores clear and copy a structure sooner than a `rep` instruction starts. The code
        # of a run exceeds the instruction cache, so padding before jump targets does not pay.
        # A run calls shared libraries several times for each event.
        set(tuning -mmemset-strategy=libcall:-1:noalign -mmemcpy-strategy=libcall:-1:noalign
            -fno-align-jumps -fno-plt)
        target_compile_options(brokersim_flags INTERFACE "$<BUILD_INTERFACE:${tuning}>")
    endif()
elseif(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # A precompiled header of pcg names __DATE__, in a seed that nothing here uses.
    # RapidCheck uses std::aligned_storage, which C++23 deprecates.
    target_compile_options(brokersim_flags INTERFACE
        $<BUILD_INTERFACE:-Wno-pch-date-time> $<BUILD_INTERFACE:-Wno-deprecated-declarations>)
    if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=")
        target_compile_options(brokersim_flags INTERFACE
            "$<BUILD_INTERFACE:-fsanitize-ignorelist=${PROJECT_SOURCE_DIR}/tests/sanitizers.txt>")
    endif()
endif()
# gold links more than a hundred executables, most of them with planted bugs, in half the time.
# With link-time optimisation it misses symbols of libgcc, and it warns about those of sanitizers.
find_program(BROKERSIM_GOLD ld.gold)
if(BROKERSIM_GOLD AND NOT CMAKE_INTERPROCEDURAL_OPTIMIZATION
        AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize="
        AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld=")
    target_link_options(brokersim_flags INTERFACE $<BUILD_INTERFACE:-fuse-ld=gold>)
endif()
if(BROKERSIM_PROFILE)
    # Functions that have changed since the recording are compiled without a profile.
    add_compile_options(-fprofile-use=${BROKERSIM_PROFILE} -Wno-backend-plugin)
    # A run's code is larger than the instruction cache, so cold blocks move out of hot functions.
    add_link_options(-fsplit-machine-functions LINKER:-z,keep-text-section-prefix)
endif()

# Precompiled: external headers that half of all sources include. Sources still include what they
# use, because `./dev lint --all` reads them without precompiled headers.
set(BROKERSIM_HEADERS <algorithm> <array> <charconv> <cstdint> <deque> <expected> <filesystem>
    <functional> <map> <memory> <optional> <set> <span> <string> <string_view> <utility> <variant>
    <vector> <fmt/format.h>)

# Optimises little, which takes g++ about half the time. Backtraces name only the functions.
function(brokersim_compile_fast target)
    if(CMAKE_CXX_FLAGS MATCHES "-O2" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        target_compile_options(${target} PRIVATE -Og)
        if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")  # as at -O2, or no precompiled header fits
            target_compile_options(${target} PRIVATE -munroll-only-small-loops -mvzeroupper)
        endif()
        if(CMAKE_CXX_FLAGS MATCHES "-g1")  # line tables would take another sixth
            target_compile_options(${target} PRIVATE -g0)
        endif()
    endif()
endfunction()

# brokersim_reflects(SOURCE): it includes sim/engine/fields.h, for which GCC needs C++26.
function(brokersim_reflects source)
    set_source_files_properties(${source} PROPERTIES
        SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON
        COMPILE_OPTIONS "$<$<CXX_COMPILER_ID:GNU>:-std=c++26;-freflection;-Og>")
endfunction()

# brokersim_units(NAME SIZE PATH...): forms units of about SIZE sources, in their order. The global
# property "unit of PATH" names the sources that are compiled with PATH.
function(brokersim_units name size)
    list(LENGTH ARGN left)
    math(EXPR units "(${left} + ${size} / 2) / ${size}")
    if(units EQUAL 0)
        set(units 1)
    endif()
    while(left)
        math(EXPR length "(${left} + ${units} - 1) / ${units}")
        list(SUBLIST ARGN 0 ${length} unit)
        list(REMOVE_ITEM ARGN ${unit})
        if(length GREATER 1)
            set_source_files_properties(${unit} PROPERTIES UNITY_GROUP ${name}_${units})
        endif()
        foreach(path IN LISTS unit)
            set_property(GLOBAL PROPERTY "unit of ${path}" ${unit})
        endforeach()
        math(EXPR left "${left} - ${length}")
        math(EXPR units "${units} - 1")
    endwhile()
endfunction()

# brokersim_library(NAME ALIAS [NOT_IN_RUNS] [HOT sources...] SOURCES sources... LINK libraries...):
# a static library. A folder has a second one for the sources that `run` does not need.
# Dependencies between folders run one way; tests/house checks every #include against the table.
#   NOT_IN_RUNS  runs do not wait for this code, which is compiled in half the time instead
#   HOT          further sources, which most events of a run pass through: they form one unit, so
#                that the compiler can inline the calls between them
function(brokersim_library name alias)
    cmake_parse_arguments(ARG NOT_IN_RUNS "" "HOT;SOURCES;LINK" ${ARGN})
    add_library(${name} STATIC ${ARG_HOT} ${ARG_SOURCES})
    set_target_properties(${name} PROPERTIES UNITY_BUILD_MODE GROUP)
    set(hot "")
    set(plain "")
    set(planted "")
    set(with_defects "")
    foreach(source IN LISTS ARG_HOT ARG_SOURCES)
        get_source_file_property(alone ${source} SKIP_UNITY_BUILD_INCLUSION)
        set(path ${CMAKE_CURRENT_SOURCE_DIR}/${source})
        get_property(patches GLOBAL PROPERTY "patches of ${path}")
        if(alone)
            continue()
        elseif(path IN_LIST BROKERSIM_WITH_DEFECTS)
            list(APPEND with_defects ${path})
        elseif(source IN_LIST ARG_HOT)
            list(APPEND hot ${path})
        elseif(patches)
            list(APPEND planted ${path})
        else()
            list(APPEND plain ${path})
        endif()
    endforeach()
    brokersim_units(hot ${CMAKE_UNITY_BUILD_BATCH_SIZE} ${hot})
    brokersim_units(plain ${CMAKE_UNITY_BUILD_BATCH_SIZE} ${plain})
    brokersim_units(planted ${BROKERSIM_PLANTED_UNIT_SIZE} ${planted})
    brokersim_units(with_defects ${BROKERSIM_PLANTED_UNIT_SIZE} ${with_defects})
    add_library(${alias} ALIAS ${name})
    set_property(GLOBAL APPEND PROPERTY BROKERSIM_LIBRARIES ${name})
    target_link_libraries(${name} PUBLIC brokersim_flags ${ARG_LINK})
    if(CMAKE_CURRENT_SOURCE_DIR MATCHES "/broker_core/")
        target_compile_options(${name} PRIVATE ${brokersim_reports_code})
    elseif(CMAKE_CXX_FLAGS MATCHES "-O2 -g1$")  # line tables would take a fifth of the time
        target_compile_options(${name} PRIVATE -g0)
    endif()
    if(ARG_NOT_IN_RUNS)
        brokersim_compile_fast(${name})
    endif()
    if(name STREQUAL broker_base)
        target_precompile_headers(${name} PRIVATE ${BROKERSIM_HEADERS})
    else()
        target_precompile_headers(${name} REUSE_FROM broker_base)
    endif()
endfunction()

# The libraries that hold the broker's decisions, for coverage and for mutation testing.
set(BROKERSIM_BROKER_LOGIC
    broker_groups broker_node broker_partition broker_raft broker_reserve broker_server
    broker_topics broker_wal)

# brokersim_sources_of(LIBRARY RESULT): the paths of its sources.
function(brokersim_sources_of library result)
    get_target_property(folder ${library} SOURCE_DIR)
    get_target_property(sources ${library} SOURCES)
    list(TRANSFORM sources PREPEND ${folder}/)
    set(${result} ${sources} PARENT_SCOPE)
endfunction()

# A project that fetches brokersim builds only what it links.
if(NOT PROJECT_IS_TOP_LEVEL)
    set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()

add_subdirectory(broker_core)
add_subdirectory(files)
add_subdirectory(reports)
add_subdirectory(faults)
add_subdirectory(scenarios/src)
add_subdirectory(sim)
add_subdirectory(sim/systems/broker)
if(PROJECT_IS_TOP_LEVEL)
    add_subdirectory(sim/systems)
    add_subdirectory(packaging)
    add_subdirectory(docs/generator)
endif()
set_property(GLOBAL PROPERTY BROKERSIM_SHARED_FILES ${PROJECT_SOURCE_DIR})
include(packaging/add_system.cmake)

if(BROKERSIM_FUZZ AND NOT BROKERSIM_TESTS)
    add_subdirectory(tests/fuzz)
endif()

if(BROKERSIM_TESTS)
    enable_testing()
    find_package(Catch2 2.13 REQUIRED)
    find_library(RAPIDCHECK_LIBRARY rapidcheck REQUIRED)
    add_subdirectory(tests)
elseif(PROJECT_IS_TOP_LEVEL)
    add_subdirectory(tests/determinism)
endif()
