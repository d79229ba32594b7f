brokersim_library(brokersim_run brokersim::run SIM_HEADERS
    SOURCES candidate.cpp chronicle.cpp determinism.cpp diagnose.cpp futures.cpp group_story.cpp
            needed_faults.cpp play.cpp run.cpp scripted_plan.cpp shrink.cpp shrink_settings.cpp
            shrink_time.cpp story.cpp story_messages.cpp story_record.cpp traffic.cpp verdict.cpp
    LINK brokersim::world)
