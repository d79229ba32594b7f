brokersim_library(brokersim_import brokersim::import
    SOURCES answers.cpp cells.cpp check_lists.cpp columns.cpp delimited.cpp detection.cpp
            formats.cpp headings.cpp input_warnings.cpp kafka_tools.cpp list_report.cpp
            messages.cpp records.cpp table.cpp verdict.cpp
    LINK brokersim::judge ${CSV_LIBRARY})
