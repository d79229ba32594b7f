# The history of clients, its reader and its judge: all of them must be fast.
brokersim_library(brokersim_judge brokersim::judge
    SOURCES names.cpp history.cpp large_arrays.cpp finding.cpp packed_findings.cpp
            pairing.cpp judge.cpp
            judge_tables.cpp judge_brackets.cpp judge_messages.cpp judge_offsets.cpp judge_order.cpp
            judge_producers.cpp judge_nodes.cpp judge_replicas.cpp judge_notes.cpp
            judge_accounting.cpp judge_unknown.cpp judge_clean.cpp judge_clean_sends.cpp
            judge_compaction.cpp judge_counted.cpp matching.cpp trust.cpp doubt.cpp
            equal_payloads.cpp check_counts.cpp flat_json.cpp history_read.cpp loose_sends.cpp
            history_read_header.cpp history_read_plain.cpp history_read_world.cpp plain_op.cpp
            equal_sends.cpp final_reads.cpp
    LINK broker::base brokersim::files fmt::fmt)
# What a run needs to describe its failure. The builds that only compare trace hashes need no more.
brokersim_library(brokersim_diagnosis brokersim::diagnosis NOT_IN_RUNS
    SOURCES check_text.cpp circumstances.cpp diagnosis.cpp explain.cpp futures.cpp
            history_write.cpp ladder.cpp lanes.cpp timeline.cpp
    LINK brokersim::judge)
brokersim_library(brokersim_reports brokersim::reports NOT_IN_RUNS
    SOURCES bugs.cpp bundle.cpp campaign_page.cpp check.cpp escape.cpp groups.cpp headline.cpp
            jepsen.cpp junit.cpp merge.cpp page.cpp perfetto.cpp results.cpp run_chart.cpp
            run_page.cpp run_picture.cpp shiviz.cpp store.cpp summary.cpp summary_json.cpp
            surfaces.cpp
    LINK brokersim::diagnosis nlohmann_json::nlohmann_json SQLite::SQLite3)
add_subdirectory(lists)

# The script and the style sheet of run pictures, as text for the C++ source that writes them.
set(picture_script "")
foreach(part data words axis draw main)
    file(READ picture/${part}.js text)
    string(APPEND picture_script "${text}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS picture/${part}.js)
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS picture/picture.css)
file(READ picture/picture.css picture_css)
configure_file(picture/picture_files.inc.in picture_files.inc @ONLY)
set_source_files_properties(run_picture.cpp PROPERTIES
    INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}
    OBJECT_DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/picture_files.inc)
