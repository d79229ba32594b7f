# Code that must not compile. Each file compiles without its offending lines (compile_fail.sh).
set(must_not_compile
    different_numbers_added.cpp
    durable_log_made_outside_the_log.cpp
    durable_vote_made_outside_the_log.cpp
    offset_compared_with_log_index.cpp
    sealed_message_encoded.cpp
    sealed_opened_outside_the_log.cpp)
foreach(source IN LISTS must_not_compile)
    get_filename_component(name ${source} NAME_WE)
    string(REPLACE "_" " " title ${name})
    brokersim_add_test("compile_fail: ${title}" SECOND_TIER
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compile_fail.sh ${CMAKE_CURRENT_SOURCE_DIR}/${source}
                ${CMAKE_CXX_COMPILER} -std=c++23 -I${PROJECT_SOURCE_DIR})
endforeach()
