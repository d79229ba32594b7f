brokersim_library(brokersim_kernel brokersim::kernel
    SOURCES condition_watch.cpp meters.cpp
            disk_schedule.cpp event_loop.cpp fiber.cpp log_clients.cpp log_requests.cpp machine.cpp
            machine_state.cpp machines.cpp node_disk.cpp node_facts.cpp phased_run.cpp
            recovery_check.cpp reported_logs.cpp simulation.cpp
            system_admin.cpp system_node.cpp system_nodes.cpp system_view.cpp values.cpp
            workload.cpp
    LINK brokersim::fault_engine brokersim::history brokersim::rules stdc++exp ${CONTEXT_LIBRARY})
