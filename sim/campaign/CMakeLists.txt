brokersim_library(brokersim_campaign brokersim::campaign NOT_IN_RUNS
    SOURCES background.cpp campaign_command.cpp campaign_folder.cpp campaign_pins.cpp
            campaign_plan.cpp
            chunk_order.cpp corpus_folder.cpp driver.cpp earlier_attempts.cpp guided_search.cpp
            kept_scenarios.cpp known_file.cpp last_merge.cpp list_command.cpp merge_command.cpp
            prepare.cpp prepare_search.cpp progress.cpp publish.cpp reach_tracker.cpp
            result_file.cpp search_chunks.cpp shard.cpp signature_form.cpp status.cpp worker.cpp
    LINK brokersim::search brokersim::pages)
