# Dependencies run one way: base <- env <- wal; base <- raft; base <- partition; base <- protocol;
# partition, protocol <- groups; all of these <- broker <- server. posix has real files and sockets
# behind the interfaces of env.
add_subdirectory(base)
add_subdirectory(env)
add_subdirectory(wal)
add_subdirectory(raft)
add_subdirectory(partition)
add_subdirectory(protocol)
add_subdirectory(groups)
add_subdirectory(broker)
add_subdirectory(server)
add_subdirectory(posix)
