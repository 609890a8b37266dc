# The command line. The only user of CLI11.
muster_host_library(USES admin author config dispatch net observe plugins runtime service PRIVATE CLI11::CLI11 muster_oauth muster_release)
