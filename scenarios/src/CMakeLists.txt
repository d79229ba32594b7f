# It uses the names of ValueType at namespace scope, so it is compiled alone.
set_source_files_properties(format/knobs.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

brokersim_library(brokersim_scenarios brokersim::scenarios NOT_IN_RUNS
    SOURCES syntax/codes.cpp syntax/comments.cpp syntax/diagnostic.cpp syntax/json_reader.cpp
            format/catalogue.cpp format/layout.cpp
            format/extends.cpp format/fault_catalogue.cpp format/findings.cpp format/knobs.cpp
            format/library.cpp format/matrix.cpp format/object_reader.cpp format/properties.cpp
            format/read_distribution.cpp format/scalar.cpp format/targets.cpp format/value.cpp
            format/keys.cpp format/key_binding.cpp format/file_keys.cpp format/cluster_keys.cpp
            format/workload_keys.cpp format/fault_keys.cpp format/script_keys.cpp
            format/random_keys.cpp format/trigger_keys.cpp format/condition.cpp
            format/expectation_keys.cpp check/check_conditions.cpp check/check_zones.cpp
            format/run_keys.cpp format/systems.cpp format/variation.cpp format/writer.cpp
            draw/draw.cpp draw/draw_faults.cpp draw/draw_swarm.cpp
            draw/vary.cpp check/check.cpp check/check_cluster.cpp
            check/check_effects.cpp check/check_expect.cpp check/check_faults.cpp
            check/check_groups.cpp check/check_proof.cpp check/check_references.cpp
            check/check_system.cpp check/meaning.cpp load/parser.cpp
            load/scenario_cache.cpp
    LINK broker::protocol broker::topics brokersim::faults brokersim::files brokersim::terms)
# The parser reads the descriptors of faults, which stand beside the code that injects them.
target_link_libraries(brokersim_scenarios PUBLIC brokersim::fault_kinds)
brokersim_library(brokersim_scenario_tools brokersim::scenario_tools NOT_IN_RUNS
    SOURCES load/origin.cpp
            load/settings.cpp load/template.cpp doc/doc.cpp doc/doc_search.cpp doc/schema.cpp
    LINK brokersim::scenarios)
