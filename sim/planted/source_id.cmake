# Writes OUTPUT, a header that identifies the sources: a hash over their bytes, the commit, and the
# difference from that commit. Runs at every build; the file is rewritten only if it changes.
file(GLOB_RECURSE sources RELATIVE ${SOURCE_DIR}
    ${SOURCE_DIR}/broker_core/*.h ${SOURCE_DIR}/broker_core/*.cpp
    ${SOURCE_DIR}/faults/*.h ${SOURCE_DIR}/faults/*.cpp
    ${SOURCE_DIR}/files/*.h ${SOURCE_DIR}/files/*.cpp
    ${SOURCE_DIR}/reports/*.h ${SOURCE_DIR}/reports/*.cpp
    ${SOURCE_DIR}/reports/*.js ${SOURCE_DIR}/reports/*.css
    ${SOURCE_DIR}/scenarios/*.h ${SOURCE_DIR}/scenarios/*.cpp
    ${SOURCE_DIR}/sim/*.h ${SOURCE_DIR}/sim/*.cpp)
list(SORT sources)
set(all "")
foreach(source IN LISTS sources)
    file(SHA256 ${SOURCE_DIR}/${source} hash)
    string(APPEND all "${source} ${hash}\n")
endforeach()
string(SHA256 source_hash "${all}")
string(SUBSTRING ${source_hash} 0 16 source_hash)
set(commit "")
set(diff "")
find_program(GIT git)
if(GIT)
    execute_process(COMMAND ${GIT} rev-parse --short=12 HEAD WORKING_DIRECTORY ${SOURCE_DIR}
        OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    set(folders broker_core faults files scenarios sim reports)
    execute_process(COMMAND ${GIT} diff HEAD -- ${folders}
        WORKING_DIRECTORY ${SOURCE_DIR} OUTPUT_VARIABLE diff ERROR_QUIET)
    # Untracked files are compiled too.
    execute_process(COMMAND ${GIT} ls-files --others --exclude-standard -- ${folders}
        WORKING_DIRECTORY ${SOURCE_DIR} OUTPUT_VARIABLE others ERROR_QUIET)
    string(REGEX MATCHALL "[^\n]+" others "${others}")
    foreach(other IN LISTS others)
        execute_process(COMMAND ${GIT} diff --no-index -- /dev/null ${other}
            WORKING_DIRECTORY ${SOURCE_DIR} OUTPUT_VARIABLE one ERROR_QUIET)
        string(APPEND diff "${one}")
    endforeach()
endif()
set(dirty true)
if(diff STREQUAL "")
    set(dirty false)
endif()
string(LENGTH "${diff}" bytes)
if(bytes GREATER 1000000)
    set(diff "")
endif()
set(text "#define BROKERSIM_SOURCE \"${source_hash}\"\n#define BROKERSIM_COMMIT \"${commit}\"\n")
string(APPEND text "#define BROKERSIM_DIRTY ${dirty}\n")
string(APPEND text "constexpr char source_diff[] = R\"brokersim(${diff})brokersim\";\n")
set(old "")
if(EXISTS ${OUTPUT})
    file(READ ${OUTPUT} old)
endif()
if(NOT old STREQUAL text)
    file(WRITE ${OUTPUT} "${text}")
endif()
