brokersim_library(brokersim_judge brokersim::judge
    SOURCES check_counts.cpp check_text.cpp final_reads.cpp finding.cpp
            group_account.cpp group_offsets.cpp group_report.cpp group_roster.cpp
            judge_generations.cpp judge_groups.cpp offset_register.cpp readable_logs.cpp
            record_fates.cpp
            judge.cpp judge_accounting.cpp judge_brackets.cpp judge_compaction.cpp
            judge_counted.cpp judge_inputs.cpp judge_messages.cpp judge_nodes.cpp
            judge_offsets.cpp judge_order.cpp judge_producers.cpp judge_replicas.cpp
            judge_tables.cpp judge_transactions.cpp judge_unknown.cpp matching.cpp
            packed_findings.cpp trust.cpp
    LINK brokersim::history)
brokersim_library(brokersim_check brokersim::check
    SOURCES check.cpp doubt.cpp
    LINK brokersim::judge brokersim::history_reader)
