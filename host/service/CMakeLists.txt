# The wiring: services, live plugin objects, the host as a whole.
add_library(muster_host_service STATIC admin_service.cpp allocator.cpp border_check.cpp data_folder.cpp group_overview.cpp host.cpp host_observer.cpp instances.cpp node_description.cpp services.cpp
  crash_report.cpp listeners.cpp state_markers.cpp watchdog.cpp)
target_link_libraries(muster_host_service
  PUBLIC muster_host_config muster_host_plugins muster_host_observe muster_host_dispatch muster_host_net muster_host_cluster
  PRIVATE muster_base muster_host_api "${XXHASH_LIBRARY}" muster_warnings)
target_sources(muster_host_service PRIVATE assignor_instances.cpp assignor_options.cpp rehearsal.cpp reloader.cpp
  startup_log.cpp storage.cpp deployment.cpp displaced_groups.cpp drain.cpp host_details.cpp)
target_compile_definitions(muster_host_service PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")
