# These use short names at namespace scope, such as those of ValueType, so they are compiled alone.
set_source_files_properties(setup_keys.cpp fault_keys.cpp run_keys.cpp knobs.cpp
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

brokersim_library(brokersim_scenarios brokersim::scenarios NOT_IN_RUNS
    SOURCES
        catalogue.cpp check.cpp check_cluster.cpp check_effects.cpp check_expect.cpp
        check_faults.cpp check_proof.cpp check_references.cpp codes.cpp comments.cpp
        diagnostic.cpp doc.cpp
        doc_search.cpp draw.cpp draw_faults.cpp draw_swarm.cpp extends.cpp
        fault_catalogue.cpp fault_keys.cpp findings.cpp
        json_reader.cpp key_lookup.cpp keys.cpp
        knobs.cpp layout.cpp library.cpp matrix.cpp meaning.cpp object_reader.cpp
        object_writer.cpp only_words.cpp origin.cpp parser.cpp properties.cpp read_distribution.cpp
        read_args.cpp read_faults.cpp run_keys.cpp
        scalar.cpp schema.cpp sections.cpp setup_keys.cpp suggest.cpp swarm_classes.cpp
        targets.cpp template.cpp
        value.cpp write_faults.cpp writer.cpp
    LINK brokersim::faults brokersim::files fmt::fmt nlohmann_json::nlohmann_json)
