muster_add_plugin(bridge ID org.muster.loader.bridge VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp runtime.cpp LIBRARIES muster_base)

# Scripts import the Python package from the loader's folder.
set(package "${PROJECT_SOURCE_DIR}/sdk/python/muster_assignor")
file(MAKE_DIRECTORY "${CMAKE_BINARY_DIR}/plugins/bridge/python")
file(CREATE_LINK "${package}" "${CMAKE_BINARY_DIR}/plugins/bridge/python/muster_assignor" SYMBOLIC)
install(DIRECTORY "${package}" DESTINATION lib/muster/plugins/bridge/python COMPONENT plugins
  PATTERN __pycache__ EXCLUDE)
install(DIRECTORY "${package}/../examples/" DESTINATION "${CMAKE_INSTALL_DATADIR}/muster_sdk/examples/python"
  COMPONENT sdk PATTERN __pycache__ EXCLUDE)
