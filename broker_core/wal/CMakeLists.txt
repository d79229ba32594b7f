brokersim_library(broker_wal broker::wal
    HOT group_commit.cpp progress.cpp promises.cpp wal.cpp writer.cpp
    SOURCES base_file.cpp bases.cpp boot.cpp clean_mark.cpp file_image.cpp file_replacement.cpp
            frame.cpp fresh_file.cpp garbage.cpp hard_state.cpp index_files.cpp indexer.cpp
            log_reader.cpp next_segments.cpp open_file.cpp reading.cpp reads.cpp recovery.cpp
            segment_chain.cpp segment_index.cpp segment_scan.cpp segments.cpp small_mark.cpp
            space.cpp
    LINK broker::env fmt::fmt)
