# TOML to typed configuration, and the options that plugins declare. The only user of toml++.
set(embedded "${PROJECT_SOURCE_DIR}/config/embedded.toml")
set(rebind "${PROJECT_SOURCE_DIR}/config/rebind.toml")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${embedded}" "${rebind}")
file(READ "${embedded}" MUSTER_BUILTIN_CONFIG)
file(READ "${rebind}" MUSTER_BUILTIN_REBIND)
configure_file(builtin_config.cpp.in builtin_config.cpp @ONLY)

muster_host_library(PRIVATE muster_client tomlplusplus::tomlplusplus external::utfcpp)
target_sources(muster_host_config PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/builtin_config.cpp")
