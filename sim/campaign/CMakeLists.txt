brokersim_library(brokersim_campaign brokersim::campaign NOT_IN_RUNS SIM_HEADERS
    SOURCES campaign_command.cpp campaign_folder.cpp campaign_pins.cpp campaign_plan.cpp
            chunk_order.cpp driver.cpp earlier_attempts.cpp kept_scenarios.cpp known_file.cpp
            last_merge.cpp merge_command.cpp prepare.cpp progress.cpp publish.cpp result_file.cpp
            shard.cpp signature_form.cpp status.cpp worker.cpp
    LINK brokersim::harness)
