brokersim_library(brokersim_oracle brokersim::oracle
    HOT disk/disk_log.cpp disk/intact_bytes.cpp disk/segment.cpp disk_truth.cpp loss_ledger.cpp
        model/entry.cpp model/info_log.cpp model/partition_model.cpp model/producer_order.cpp
        answer_events.cpp event_stream.cpp fact_events.cpp node_records.cpp step_events.cpp
    SOURCES disk/owed_log.cpp disk/log_places.cpp disk/replica_files.cpp disk/unparsed_bytes.cpp
            groups/commit_ledger.cpp groups/expiry_rules.cpp
            groups/generation_rules.cpp groups/group_answers.cpp
            groups/group_call.cpp groups/group_checks.cpp groups/group_view.cpp
            groups/rebalance_rules.cpp groups/resumed_groups.cpp
            model/leader_lineage.cpp post_mortem/first_difference.cpp
            post_mortem/wrong_answer.cpp
    LINK brokersim::clients broker::server)

# The oracle itself, with the rules that look at hosts. A change of these compiles no checker again.
brokersim_library(brokersim_cluster_rules brokersim::cluster_rules
    SOURCES disk_drain.cpp group_progress.cpp host_rules.cpp oracle.cpp progress.cpp
            settle_progress.cpp settled_records.cpp settlement.cpp standstill.cpp
    LINK brokersim::oracle)

# The table of rules names checkers by their classes, so stream.h includes every header.
file(GLOB checkers RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS invariants/*.h)
list(TRANSFORM checkers REPLACE ".+" "#include \"\\0\"\n")
string(JOIN "" includes ${checkers})
file(CONFIGURE OUTPUT checker_headers.inc CONTENT "${includes}")
target_include_directories(brokersim_oracle PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
