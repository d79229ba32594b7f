brokersim_library(brokersim_world brokersim::world
    SOURCES accounting.cpp administrator.cpp announcements.cpp catch_up_rule.cpp check_place.cpp
            client_set.cpp group_progress.cpp cluster.cpp delivery.cpp disk_drain.cpp disks.cpp
            drills.cpp error_rules.cpp full_disk_rule.cpp healed_core.cpp host.cpp lost_majority.cpp
            manifest_rule.cpp memory_rule.cpp message_text.cpp metadata_rule.cpp parts.cpp
            past_roles.cpp power_cuts.cpp probe_watch.cpp processes.cpp progress_rule.cpp
            rare_probes.cpp replica_table.cpp roles.cpp run_checks.cpp server_config.cpp
            settle_budget.cpp settle_progress.cpp settlement.cpp shutdown_rule.cpp space_rule.cpp
            spiller.cpp stall_rule.cpp standstill.cpp steps.cpp topic_lives.cpp usual_events.cpp
            world.cpp
    LINK brokersim::drills brokersim::broker_faults brokersim::outcome)

# The result of any run has these parts, so programs without the broker link them too.
brokersim_library(brokersim_outcome brokersim::outcome NOT_IN_RUNS
    SOURCES metrics.cpp outcome.cpp
    LINK broker::base)
