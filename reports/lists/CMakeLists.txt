# A library of its own: programs that link the judge need not have libcsv.
brokersim_library(brokersim_lists brokersim::lists
    SOURCES answers.cpp cells.cpp check_lists.cpp columns.cpp delimited.cpp detection.cpp doubts.cpp
            formats.cpp headings.cpp kafka_tools.cpp list_report.cpp messages.cpp records.cpp
            table.cpp verdict.cpp
    LINK brokersim::reports ${CSV_LIBRARY})
