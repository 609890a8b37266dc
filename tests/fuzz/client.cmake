muster_fuzz(client_fuzz muster_cluster_client muster_oauth muster_host_config)
# Linking the command line for this one file would build the whole host.
target_sources(client_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host/cli/client/command_config.cpp")
target_include_directories(client_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host")
