# The Kafka client library of the host, the command line and the broker plugins. It is not installed.
find_package(OpenSSL 3.0 REQUIRED)
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
add_library(muster_client STATIC ${sources})
target_include_directories(muster_client PUBLIC include PRIVATE .)
target_link_libraries(muster_client
  PUBLIC muster_base muster::protocol OpenSSL::SSL OpenSSL::Crypto
  PRIVATE Boost::headers Threads::Threads muster_warnings)
target_compile_definitions(muster_client PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")
set_target_properties(muster_client PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
# The host and the embedded broker do not use the cluster client, so it gets an object file of its own.
muster_unity_by_folder(muster_client)
