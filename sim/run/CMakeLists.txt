brokersim_library(brokersim_play brokersim::play NOT_IN_RUNS
    SOURCES diagnose.cpp log_recorder.cpp play.cpp run.cpp scripted_plan.cpp
            story_messages.cpp verdict.cpp
    LINK brokersim::clients brokersim::outcome brokersim::results)
brokersim_library(brokersim_shrink brokersim::shrink NOT_IN_RUNS
    SOURCES candidate.cpp futures.cpp shrink.cpp
    LINK brokersim::play brokersim::scenario_tools)

# The same with our broker. A weak reference alone would take nothing from this archive.
brokersim_library(brokersim_run brokersim::run NOT_IN_RUNS
    SOURCES broker_recorder.cpp linked_broker.cpp
    LINK brokersim::play brokersim::world)
target_link_options(brokersim_run INTERFACE LINKER:--undefined=brokersim_linked_broker)
