brokersim_library(brokersim_oracle brokersim::oracle SIM_HEADERS
    SOURCES disk/disk_log.cpp disk/intact_bytes.cpp disk/owed_log.cpp
            disk/proven_frames.cpp disk/replica_files.cpp disk/segment.cpp disk/unparsed_bytes.cpp
            disk_truth.cpp invariants/attempt_fates.cpp
            invariants/beliefs.cpp invariants/cluster_log.cpp invariants/commit_rules.cpp
            invariants/confirmations.cpp invariants/election_rules.cpp invariants/entry_rules.cpp
            invariants/in_sync_rule.cpp invariants/leader_checks.cpp invariants/leader_returns.cpp
            invariants/long_polls.cpp invariants/membership_rules.cpp invariants/message_rules.cpp
            invariants/offset_lookups.cpp invariants/owed_answers.cpp invariants/produce_answers.cpp
            invariants/anchors.cpp invariants/handovers.cpp invariants/sync_proofs.cpp
            invariants/produce_waits.cpp invariants/producer_order.cpp
            invariants/quorum_contact.cpp invariants/raft_invariants.cpp
            invariants/recovery_rules.cpp invariants/repeated_appends.cpp
            invariants/retention_rules.cpp invariants/send_invariants.cpp
            invariants/shown_records.cpp invariants/snapshot_rules.cpp invariants/successors.cpp
            invariants/heartbeats.cpp invariants/incoming_snapshots.cpp
            invariants/leader_lineage.cpp
            invariants/lagging_followers.cpp invariants/relayed_sync.cpp
            invariants/idle_tails.cpp invariants/append_bytes.cpp invariants/snapshot_transfers.cpp
            invariants/compaction_backlog.cpp invariants/move_targets.cpp
            invariants/fetch_limits.cpp invariants/pre_votes.cpp invariants/producer_expiry.cpp
            invariants/violation.cpp loss_ledger.cpp node_records.cpp
            post_mortem/mechanism.cpp post_mortem/post_mortem.cpp post_mortem/producers.cpp
            post_mortem/recovery.cpp post_mortem/standstill.cpp
            post_mortem/step.cpp post_mortem/storage.cpp post_mortem/symptoms.cpp
    LINK brokersim::clients)
