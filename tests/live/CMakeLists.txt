# Scenarios on real brokers.
if(NOT TARGET brokersim-live)
    return()
endif()
add_executable(mock_cluster mock_cluster.cpp)
target_link_libraries(mock_cluster PRIVATE brokersim_flags ${RDKAFKA_LIBRARY})
add_dependencies(mock_cluster live)
add_library(slow_connect MODULE slow_connect.cpp)
target_link_libraries(slow_connect PRIVATE brokersim_flags ${CMAKE_DL_LIBS})
target_compile_options(slow_connect PRIVATE -fno-sanitize=all)  # shells load it, too
if(BROKERSIM_PLANTS)  # groups_test.py plants this bug in both worlds
    set(planted brokersim-coordinator-forgets-offsets brokerd-coordinator-forgets-offsets)
endif()
# These tests mostly wait, so they start early: the processors would idle if one came last.
# The release that the upgrade tests build needs libexpected-dev.
brokersim_pytest(SECOND_TIER COST 20 TARGETS brokersim live mock_cluster slow_connect ${planted}
    PACKAGES libexpected-dev openssl python3-kafka)
