brokersim_library(brokersim_files brokersim::files NOT_IN_RUNS
    SOURCES alike.cpp escape.cpp file_kind.cpp folder_walk.cpp installation.cpp json_text.cpp
            output.cpp suggest.cpp text_input.cpp write_file.cpp
    LINK broker::base nlohmann_json::nlohmann_json ZLIB::ZLIB ${GLIB_LIBRARY} ${EDLIB_LIBRARY})
