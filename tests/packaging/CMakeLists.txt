# The program as users install it, and as their CMake projects fetch it.
brokersim_pytest(SECOND_TIER COST 20 TARGETS test_packaging mutants PACKAGES dpkg-dev file zsh fish)
# There are only scripts here; the target exists so that every folder has one of this form.
add_custom_target(test_packaging DEPENDS installable)
