# The wiring: services, live plugin objects, the host as a whole.
muster_host_library(USES config dispatch net observe plugins runtime PRIVATE external::xxhash)
muster_version_source(muster_host_service version.cpp.in)
