brokersim_library(brokersim_run_page brokersim::run_page NOT_IN_RUNS
    SOURCES charts.cpp run_page.cpp run_picture.cpp
    LINK brokersim::results)
brokersim_library(brokersim_pages brokersim::pages NOT_IN_RUNS
    SOURCES annotations.cpp bug_card.cpp campaign_page.cpp campaign_words.cpp
            coverage_sections.cpp jepsen.cpp junit.cpp perfetto.cpp shiviz.cpp
    LINK brokersim::run_page brokersim::summary)

# The script and the style sheet of run pictures, as text for the C++ source that writes them.
set(picture_script "")
foreach(part data words axis draw state main)
    file(READ picture/${part}.js text)
    string(APPEND picture_script "${text}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS picture/${part}.js)
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS picture/picture.css)
file(READ picture/picture.css picture_css)
configure_file(picture/picture_files.inc.in picture_files.inc @ONLY)
target_include_directories(brokersim_run_page PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
