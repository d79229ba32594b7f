# The history of clients, its reader and its judge: all of them must be fast.
brokersim_library(brokersim_judge brokersim::judge
    SOURCES names.cpp history.cpp large_arrays.cpp finding.cpp packed_findings.cpp
            pairing.cpp judge.cpp
            judge_tables.cpp judge_brackets.cpp judge_messages.cpp judge_offsets.cpp judge_order.cpp
            judge_producers.cpp judge_nodes.cpp judge_replicas.cpp judge_notes.cpp
            judge_accounting.cpp judge_unknown.cpp judge_clean.cpp judge_clean_sends.cpp
            trust.cpp doubt.cpp
            equal_payloads.cpp check_counts.cpp flat_json.cpp history_read.cpp
            history_read_header.cpp history_read_plain.cpp history_read_world.cpp plain_op.cpp
    LINK broker::base brokersim::files fmt::fmt)
brokersim_library(brokersim_reports brokersim::reports NOT_IN_RUNS
    SOURCES
        # These read or write JSON with a library whose headers take long to compile.
        bundle.cpp csv_forms.cpp escape.cpp results.cpp summary_json.cpp
        bugs.cpp campaign_page.cpp check.cpp check_text.cpp circumstances.cpp
        csv_answers.cpp csv_cells.cpp csv_check.cpp
        csv_columns.cpp csv_doubts.cpp csv_headings.cpp csv_history.cpp csv_lists.cpp
        csv_matcher.cpp csv_places.cpp csv_readings.cpp csv_rival_columns.cpp csv_table.cpp
        diagnosis.cpp explain.cpp
        futures.cpp groups.cpp headline.cpp history_write.cpp jepsen.cpp junit.cpp ladder.cpp
        lanes.cpp merge.cpp page.cpp perfetto.cpp run_chart.cpp run_page.cpp run_picture.cpp
        shiviz.cpp store.cpp summary.cpp surfaces.cpp timeline.cpp
    LINK brokersim::judge brokersim::files fmt::fmt nlohmann_json::nlohmann_json SQLite::SQLite3)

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
