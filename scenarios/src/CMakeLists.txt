# These use short names at namespace scope, such as those of ValueType, so they are compiled alone.
set_source_files_properties(
    format/setup_keys.cpp format/fault_keys.cpp format/run_keys.cpp format/knobs.cpp
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

brokersim_library(brokersim_scenarios brokersim::scenarios NOT_IN_RUNS
    SOURCES syntax/codes.cpp syntax/comments.cpp syntax/diagnostic.cpp syntax/json_reader.cpp
            syntax/suggest.cpp format/catalogue.cpp format/extends.cpp format/fault_catalogue.cpp
            format/fault_keys.cpp format/findings.cpp format/key_lookup.cpp format/keys.cpp
            format/knobs.cpp format/layout.cpp format/library.cpp format/matrix.cpp
            format/object_reader.cpp format/object_writer.cpp format/only_words.cpp
            format/properties.cpp format/read_args.cpp format/read_distribution.cpp
            format/read_faults.cpp format/run_keys.cpp format/scalar.cpp format/setup_keys.cpp
            format/targets.cpp format/value.cpp format/write_faults.cpp format/writer.cpp
            draw/draw.cpp draw/draw_faults.cpp draw/draw_swarm.cpp draw/swarm_classes.cpp
            check/check.cpp check/check_cluster.cpp check/check_effects.cpp check/check_expect.cpp
            check/check_faults.cpp check/check_proof.cpp check/check_references.cpp
            check/meaning.cpp load/origin.cpp load/parser.cpp load/sections.cpp load/template.cpp
            doc/doc.cpp doc/doc_search.cpp doc/schema.cpp
    LINK brokersim::faults brokersim::files fmt::fmt nlohmann_json::nlohmann_json)
