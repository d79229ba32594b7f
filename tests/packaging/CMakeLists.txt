# The program as users install it, and as their CMake projects fetch it.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME "packaging: the installed program works from an empty folder"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/packaging_test.py
            ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND})
set_tests_properties("packaging: the installed program works from an empty folder"
    PROPERTIES TIMEOUT 1800 COST 30)
file(CREATE_LINK ${PROJECT_SOURCE_DIR} "${CMAKE_CURRENT_BINARY_DIR}/c++ sources" SYMBOLIC)
add_test(NAME "packaging: the sources configure in a folder of any name"
    COMMAND ${CMAKE_COMMAND} -S "${CMAKE_CURRENT_BINARY_DIR}/c++ sources"
            -B "${CMAKE_CURRENT_BINARY_DIR}/c++ build" -G Ninja -DBROKERSIM_TESTS=OFF
            -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
add_test(NAME "packaging: a build without tests compiles the tested units"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/same_units_test.py
            ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR} ${CMAKE_COMMAND} -G ${CMAKE_GENERATOR}
            -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} "-DCMAKE_CXX_FLAGS=${CMAKE_CXX_FLAGS}"
            -DCMAKE_BUILD_TYPE=${CMAKE_BUILD_TYPE} -DBROKERSIM_PLANTS=${BROKERSIM_PLANTS}
            -DBROKERSIM_LOCATE=${BROKERSIM_LOCATE})
# There are only scripts here; the target exists so that every folder has one of this form.
add_custom_target(test_packaging DEPENDS brokersim brokerd brokersim_described)
if(TARGET brokersim-live)
    add_dependencies(test_packaging brokersim-live)
endif()
