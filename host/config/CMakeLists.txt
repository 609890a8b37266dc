# TOML to typed configuration, and the options that plugins declare. The only user of toml++.
find_package(tomlplusplus REQUIRED)
find_library(TOMLPLUSPLUS_LIBRARY tomlplusplus REQUIRED)

set(embedded "${PROJECT_SOURCE_DIR}/config/embedded.toml")
set(rebind "${PROJECT_SOURCE_DIR}/config/rebind.toml")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${embedded}" "${rebind}")
file(READ "${embedded}" MUSTER_BUILTIN_CONFIG)
file(READ "${rebind}" MUSTER_BUILTIN_REBIND)
configure_file(builtin_config.cpp.in builtin_config.cpp @ONLY)

muster_host_library(PRIVATE muster_client "${TOMLPLUSPLUS_LIBRARY}")
target_sources(muster_host_config PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/builtin_config.cpp")
# The packaged library, not the header-only form: the header alone costs seconds per file.
target_compile_definitions(muster_host_config PRIVATE TOML_HEADER_ONLY=0 TOML_SHARED_LIB=1)
