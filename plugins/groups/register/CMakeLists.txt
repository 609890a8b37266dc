# The register-consumer protocol and its console consumer. This folder also builds by itself against
# the installed SDK and protocol packages: see docs/register-consumers.md.
if(CMAKE_SOURCE_DIR STREQUAL CMAKE_CURRENT_SOURCE_DIR)
  cmake_minimum_required(VERSION 4.4)
  project(muster_register LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  include(GNUInstallDirs)
  find_package(muster_sdk REQUIRED)
  find_package(muster_protocol REQUIRED)
endif()

muster_add_plugin(register
  ID org.muster.register-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES assignment.cpp facet.cpp plugin.cpp rebalance.cpp register_groups.cpp requests.cpp state.cpp
  LIBRARIES muster::protocol)
configure_file(requests.json "${CMAKE_BINARY_DIR}/plugins/register/requests.json" COPYONLY)
install(FILES requests.json DESTINATION lib/muster/plugins/register COMPONENT plugins)

add_executable(muster-register-consumer
  console/connection.cpp console/main.cpp console/reader.cpp console/session.cpp)
target_include_directories(muster-register-consumer PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(muster-register-consumer PRIVATE
  muster::protocol $<TARGET_NAME_IF_EXISTS:muster_warnings>)
install(TARGETS muster-register-consumer RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT host)
