# One library per folder, in the order of dependencies (tests/house/includes.py).
add_subdirectory(terms)
add_subdirectory(history)
add_subdirectory(judge)
add_subdirectory(import)
add_subdirectory(diagnosis)
add_subdirectory(results)
add_subdirectory(pages)

# All folders but import, which alone needs libcsv and RE2.
add_library(brokersim_reports INTERFACE)
target_link_libraries(brokersim_reports INTERFACE brokersim::pages)
add_library(brokersim::reports ALIAS brokersim_reports)
