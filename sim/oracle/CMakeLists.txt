brokersim_library(brokersim_oracle brokersim::oracle SIM_HEADERS
    HOT disk/disk_log.cpp disk/intact_bytes.cpp disk/segment.cpp disk_truth.cpp
        invariants/anchors.cpp invariants/append_bytes.cpp invariants/attempt_fates.cpp
        invariants/beliefs.cpp invariants/cluster_log.cpp invariants/commit_rules.cpp
        invariants/confirmations.cpp invariants/election_rules.cpp invariants/handovers.cpp
        invariants/heartbeats.cpp invariants/in_sync_rule.cpp invariants/lagging_followers.cpp
        event_stream.cpp invariants/long_polls.cpp invariants/membership_rules.cpp
        invariants/message_rules.cpp invariants/produce_answers.cpp invariants/produce_waits.cpp
        invariants/producer_expiry.cpp invariants/producer_order.cpp invariants/quorum_contact.cpp
        invariants/raft_invariants.cpp invariants/repeated_appends.cpp
        invariants/retention_rules.cpp invariants/send_invariants.cpp
        invariants/snapshot_transfers.cpp invariants/sync_proofs.cpp loss_ledger.cpp
        node_records.cpp
    SOURCES disk/owed_log.cpp disk/proven_frames.cpp disk/replica_files.cpp disk/unparsed_bytes.cpp
            groups/commit_ledger.cpp groups/generation_rules.cpp groups/group_answers.cpp
            groups/group_call.cpp groups/group_checks.cpp groups/group_view.cpp
            groups/rebalance_rules.cpp groups/resumed_groups.cpp groups/rewrite_rule.cpp
            invariants/admin_answers.cpp invariants/newest_move.cpp
            invariants/metadata_answers.cpp invariants/partition_window.cpp
            invariants/compaction_backlog.cpp invariants/entry_rules.cpp invariants/fetch_limits.cpp
            invariants/idle_tails.cpp invariants/incoming_snapshots.cpp
            invariants/leader_lineage.cpp invariants/leader_returns.cpp invariants/move_targets.cpp
            invariants/offset_lookups.cpp invariants/owed_answers.cpp invariants/pre_votes.cpp
            invariants/recovery_rules.cpp invariants/relayed_sync.cpp invariants/shown_records.cpp
            invariants/snapshot_rules.cpp invariants/successors.cpp invariants/violation.cpp
            post_mortem/mechanism.cpp post_mortem/post_mortem.cpp post_mortem/producers.cpp
            post_mortem/recovery.cpp post_mortem/standstill.cpp post_mortem/step.cpp
            post_mortem/storage.cpp post_mortem/symptoms.cpp post_mortem/wrong_answer.cpp
    LINK brokersim::clients)

# The table of rules names checkers by their classes, so event_stream.cpp includes every header.
file(GLOB checkers RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS invariants/*.h)
list(TRANSFORM checkers REPLACE ".+" "#include \"\\0\"\n")
string(JOIN "" includes ${checkers})
file(CONFIGURE OUTPUT checker_headers.inc CONTENT "${includes}")
target_include_directories(brokersim_oracle PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
