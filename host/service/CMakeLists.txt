# The wiring: services, live plugin objects, the host as a whole.
muster_host_library(USES config dispatch net observe plugins runtime PRIVATE "${XXHASH_LIBRARY}")
muster_version_source(muster_host_service version.cpp.in)
