find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME "command: exit codes, messages and the figures of the incident"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/commands.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
add_test(NAME "command: the subcommands of scenario"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/scenarios.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
add_test(NAME "command: a starting broker refuses clients"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/starting_broker.py
            $<TARGET_FILE:brokersim> ${PROJECT_SOURCE_DIR})
add_test(NAME "command: check judges what ordinary clients record"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/recorded.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
add_test(NAME "command: files as people save them, and full disks"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/saved_files.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
add_test(NAME "command: lists as people save them"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/saved_lists.py
            $<TARGET_FILE:brokersim> ${PROJECT_SOURCE_DIR})
# Planted bugs have tests of their own, below.
file(GLOB scenario_folders RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/scenarios/library/*)
list(REMOVE_ITEM scenario_folders scenarios/library/canaries)
add_test(NAME "scenarios: the library meets its expectations"
    COMMAND brokersim run ${scenario_folders} --seeds 2
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME "scenarios: the regressions pass the seeds that they name"
    COMMAND brokersim run scenarios/regressions
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties("scenarios: the library meets its expectations"
    "scenarios: the regressions pass the seeds that they name" PROPERTIES TIMEOUT 1800 COST 25)
# The tests of planted bugs are skipped if those are not built; `./dev test` builds them.
function(brokersim_command_test name cost script)
    add_test(NAME ${name}
        COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:brokersim>
                ${PROJECT_SOURCE_DIR} ${ARGN})
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1800 COST ${cost})
endfunction()
brokersim_command_test("check: compaction, retries, seeks and topics" 1 exact_verdicts.py)
brokersim_command_test("check: payloads are opaque, questions name commands, costs are linear" 15
    list_formats.py)
brokersim_command_test("foreign text stays text, and readers have limits" 15 foreign_text.py)
brokersim_command_test("campaign: kills, crashes, shards and bad input" 35 campaign.py)
brokersim_command_test("campaign: parts, job schedulers and budgets" 20 parts.py)
brokersim_command_test("campaign: every report is red if something failed" 5 campaign_verdicts.py)
brokersim_command_test("campaign: it plays its pins and listed seeds, and only its own runs count" 2
    campaign_inputs.py)
brokersim_command_test("campaign: it fits its machine" 15 machines.py)
brokersim_command_test("campaign: a short one searches first" 5 short_campaigns.py)
brokersim_command_test("campaign: the ready files for CI and job schedulers" 55 ready_files.py)
brokersim_command_test("campaign: it finds the planted bugs, and no others" 140
    campaign.py --planted)
brokersim_command_test("hangs: every command that meets one ends, and says so" 40
    hangs.py --planted)
brokersim_command_test("run: expectations, and the files made of a failure" 3 expectations.py)
brokersim_command_test("signals: none counts as a failure of the broker" 1 signals.py)
brokersim_command_test("signals: they reach the process of a planted bug" 1 signals.py --planted)
brokersim_command_test("run: producers follow their workload" 1 workloads.py)
brokersim_command_test("replay: printed commands repeat their run" 2 reproduction.py)
brokersim_command_test("replay: the printed command of a planted bug" 1 reproduction.py --planted)
brokersim_command_test("replay: the recorded plan of a planted bug" 1 expectations.py --planted)
brokersim_command_test("findings: the story of a run agrees with its history" 2 stories.py)
brokersim_command_test("findings: the stories of planted bugs" 3 stories.py --planted)
brokersim_command_test("findings: replay" 3 findings.py)
brokersim_command_test("findings: exports" 2 exports.py)
brokersim_command_test("findings: shrunk, explained and pinned" 15 findings.py --planted)
brokersim_command_test("findings: each mechanism explains a planted bug" 10 mechanisms.py --planted)
add_test(NAME "enumerate: figures, errors, and planted bugs whose states can be repeated"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/enumerate.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
set_tests_properties("enumerate: figures, errors, and planted bugs whose states can be repeated"
    PROPERTIES TIMEOUT 1800 COST 65)
add_test(NAME "mutants: figures, survivors, stale patches and external patches"
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mutants.py $<TARGET_FILE:brokersim>
            ${PROJECT_SOURCE_DIR})
# Required for every change: a campaign finds each bug of the smoke tier, no patch is stale, and
# no run without a bug fails.
add_test(NAME "mutants: the smoke tier is found"
    COMMAND brokersim mutants run --tier smoke --campaigns 1
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
# 77: the planted bugs are not built; `./dev test` builds them.
set_tests_properties("mutants: figures, survivors, stale patches and external patches"
    "mutants: the smoke tier is found" PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1800 COST 25)
