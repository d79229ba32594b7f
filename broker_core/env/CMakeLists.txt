# This folder and sim/contract have only declarations. They are a library so that links show which
# folders may use them.
add_library(broker_env INTERFACE)
add_library(broker::env ALIAS broker_env)
target_link_libraries(broker_env INTERFACE broker::base)
