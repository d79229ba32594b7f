# This folder has only declarations. It is a library so that links show which folders may use it.
add_library(broker_env INTERFACE)
add_library(broker::env ALIAS broker_env)
target_link_libraries(broker_env INTERFACE broker::base)
