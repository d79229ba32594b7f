brokersim_library(brokersim_import brokersim::import
    SOURCES answers.cpp cells.cpp check_lists.cpp columns.cpp delimited.cpp formats.cpp
            kafka_tools.cpp messages.cpp patterns.cpp
            questions.cpp records.cpp table.cpp verdict.cpp
    LINK brokersim::check ${CSV_LIBRARY} ${RE2_LIBRARY})
