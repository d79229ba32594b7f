# In the order of dependencies (tests/house/includes.py).
add_subdirectory(terms)
add_subdirectory(document)
add_subdirectory(history)
add_subdirectory(judge)
add_subdirectory(import)
add_subdirectory(diagnosis)
add_subdirectory(results)
add_subdirectory(pages)
