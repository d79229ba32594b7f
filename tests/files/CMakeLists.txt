brokersim_test(test_files
    SOURCES alike_test.cpp console_test.cpp installation_test.cpp json_text_test.cpp
            text_input_test.cpp write_file_test.cpp
    LINK brokersim::files ZLIB::ZLIB)
