# The manual says what the programs do: generated pages are current, and the tutorial works.
find_program(BROKERSIM_PYTEST NAMES pytest-3 pytest)
foreach(name generated page_rules tutorial)
    add_test(NAME "docs: ${name}"
        COMMAND env BROKERSIM_BUILD=${PROJECT_BINARY_DIR} BROKERSIM=$<TARGET_FILE:brokersim>
                PYTHONDONTWRITEBYTECODE=1 ${BROKERSIM_PYTEST} -q -p no:cacheprovider
                ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
endforeach()
add_custom_target(test_docs ALL DEPENDS brokersim brokerd reference_tables)
