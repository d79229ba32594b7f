brokersim_library(brokersim_pages brokersim::pages NOT_IN_RUNS
    SOURCES bug_card.cpp campaign_page.cpp campaign_words.cpp client_chart.cpp coverage_sections.cpp
            document_html.cpp document_markdown.cpp jepsen.cpp junit.cpp page.cpp perfetto.cpp
            run_chart.cpp run_page.cpp run_picture.cpp shiviz.cpp surfaces.cpp
    LINK brokersim::results)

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
