# Rules for the sources that a compiler cannot check; `./dev lint` runs the same.
brokersim_add_test("house: the rules for the sources" COST 10
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/house.py
            --brokersim $<TARGET_FILE:brokersim>)
brokersim_pytest()
# There are only scripts here; the target exists so that every folder has one of this form.
add_custom_target(test_house DEPENDS brokersim)
