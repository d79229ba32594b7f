# brokersim as its users run it.
brokersim_pytest(TARGETS brokersim brokersim-run brokersim-search systems)

# The canaries have tests of their own. The scenarios of the incident plant bugs, too.
file(GLOB scenario_folders RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/scenarios/library/*)
list(REMOVE_ITEM scenario_folders scenarios/library/canaries)
brokersim_add_test("scenarios: the library meets its expectations" TARGETS mutants COST 25
    COMMAND $<TARGET_FILE:brokersim> run ${scenario_folders} --seeds 2)
brokersim_add_test("scenarios: the regressions pass the seeds that they name" COST 25
    COMMAND $<TARGET_FILE:brokersim> run scenarios/regressions)
# A campaign finds each bug of the smoke tier, no patch is stale, and no run without a bug fails.
brokersim_add_test("mutants: the smoke tier is found" TARGETS mutants COST 25
    COMMAND $<TARGET_FILE:brokersim> mutants run --tier smoke --campaigns 1)
