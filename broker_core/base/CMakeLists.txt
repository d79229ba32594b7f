brokersim_library(broker_base broker::base
    SOURCES append_text.cpp bytes.cpp check.cpp crc32c.cpp hash.cpp packed_rows.cpp paged_list.cpp
            random.cpp
    LINK ${ISAL_LIBRARY})
target_include_directories(broker_base SYSTEM PUBLIC ${PCG_INCLUDE_DIR})
