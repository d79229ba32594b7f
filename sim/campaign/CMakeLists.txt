brokersim_library(brokersim_campaign brokersim::campaign NOT_IN_RUNS
    SOURCES background.cpp campaign_folder.cpp driver.cpp
            guided_search.cpp known_file.cpp merge_parts.cpp
            new_manifest.cpp pins.cpp prepare.cpp publish.cpp
            search_listing.cpp seed_plan.cpp shard.cpp signature_form.cpp status.cpp
    LINK brokersim::search brokersim::pages)
