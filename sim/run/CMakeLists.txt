brokersim_library(brokersim_play brokersim::play SIM_HEADERS
    SOURCES candidate.cpp chronicle.cpp client_story.cpp determinism.cpp diagnose.cpp futures.cpp
            needed_faults.cpp play.cpp run.cpp scripted_plan.cpp shrink.cpp shrink_settings.cpp
            shrink_time.cpp story_messages.cpp story_record.cpp traffic.cpp verdict.cpp
    LINK brokersim::clients brokersim::outcome)

# The same with our broker. A weak reference alone would take nothing from this archive.
brokersim_library(brokersim_run brokersim::run SIM_HEADERS
    SOURCES group_story.cpp linked_broker.cpp story.cpp
    LINK brokersim::play brokersim::world)
target_link_options(brokersim_run INTERFACE LINKER:--undefined=brokersim_linked_broker)
