# TOML to typed configuration, and the options that plugins declare. The only user of toml++.
find_package(tomlplusplus REQUIRED)
find_library(TOMLPLUSPLUS_LIBRARY tomlplusplus REQUIRED)

set(embedded "${PROJECT_SOURCE_DIR}/config/embedded.toml")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${embedded}")
file(READ "${embedded}" MUSTER_BUILTIN_CONFIG)
configure_file(builtin_config.cpp.in builtin_config.cpp @ONLY)

add_library(muster_host_config STATIC
  config_kafka.cpp config_overrides.cpp config_plugins.cpp environment.cpp properties.cpp text_file.cpp
  config_finish.cpp config_reader.cpp feature_levels.cpp group_values.cpp host_options.cpp host_settings.cpp
  config_security.cpp listener_settings.cpp
  load_config.cpp nearest_name.cpp option_value.cpp options.cpp options_builder.cpp
  options_group.cpp toml_document.cpp toml_nesting.cpp "${CMAKE_CURRENT_BINARY_DIR}/builtin_config.cpp")
target_include_directories(muster_host_config PUBLIC
  "${PROJECT_SOURCE_DIR}/host" "${PROJECT_SOURCE_DIR}/sdk/include")
# The packaged library, not the header-only form: the header alone costs seconds per file.
target_compile_definitions(muster_host_config PRIVATE TOML_HEADER_ONLY=0 TOML_SHARED_LIB=1)
target_link_libraries(muster_host_config
  PRIVATE muster_client muster::protocol muster_warnings "${TOMLPLUSPLUS_LIBRARY}")
