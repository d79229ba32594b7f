# The program as users install it, and as their CMake projects fetch it.
brokersim_add_test("packaging: the installed program works from an empty folder" SECOND_TIER
    TARGETS test_packaging mutants PACKAGES dpkg-dev file COST 30
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/packaging_test.py
            ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND})
file(CREATE_LINK ${PROJECT_SOURCE_DIR} "${CMAKE_CURRENT_BINARY_DIR}/c++ sources" SYMBOLIC)
brokersim_add_test("packaging: the sources configure in a folder of any name" SECOND_TIER
    COMMAND ${CMAKE_COMMAND} -S "${CMAKE_CURRENT_BINARY_DIR}/c++ sources"
            -B "${CMAKE_CURRENT_BINARY_DIR}/c++ build" -G Ninja -DBROKERSIM_TESTS=OFF
            -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
brokersim_add_test("packaging: a build without tests compiles the tested units" SECOND_TIER
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/same_units_test.py
            ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND} -G ${CMAKE_GENERATOR}
            -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} "-DCMAKE_CXX_FLAGS=${CMAKE_CXX_FLAGS}"
            -DCMAKE_BUILD_TYPE=${CMAKE_BUILD_TYPE} -DBROKERSIM_PLANTS=${BROKERSIM_PLANTS}
            -DBROKERSIM_LOCATE=${BROKERSIM_LOCATE})
# There are only scripts here; the target exists so that every folder has one of this form.
add_custom_target(test_packaging DEPENDS brokersim brokerd brokersim_described)
if(TARGET brokersim-live)
    add_dependencies(test_packaging brokersim-live)
endif()
