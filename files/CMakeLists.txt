brokersim_library(brokersim_files brokersim::files NOT_IN_RUNS
    SOURCES alike.cpp console.cpp encoding.cpp escape.cpp file_kind.cpp folder_walk.cpp
            installation.cpp json_text.cpp output.cpp reserved_space.cpp text_input.cpp
            text_lines.cpp write_file.cpp
    LINK broker::base fmt::fmt nlohmann_json::nlohmann_json)
# A library of its own: programs that link the judge need not have zlib.
brokersim_library(brokersim_gzip brokersim::gzip NOT_IN_RUNS SOURCES gzip.cpp
    LINK brokersim::files ZLIB::ZLIB)
