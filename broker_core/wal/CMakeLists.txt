brokersim_library(broker_wal broker::wal
    SOURCES base_file.cpp bases.cpp boot.cpp clean_mark.cpp file_image.cpp file_replacement.cpp
            frame.cpp fresh_file.cpp group_sync.cpp hard_state.cpp index_files.cpp indexing.cpp
            log_check.cpp log_reader.cpp open_file.cpp promises.cpp reading.cpp
            recovery.cpp segment_chain.cpp
            segment_index.cpp segment_scan.cpp space.cpp wal.cpp small_mark.cpp
    LINK broker::env fmt::fmt)
