# Sockets, threads and clocks.
muster_host_library(USES config dispatch runtime PUBLIC muster_client PRIVATE Boost::headers Threads::Threads)
