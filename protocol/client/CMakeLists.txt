# The Kafka client library of the host, the command line and the broker plugins. It is not installed.
file(GLOB sources CONFIGURE_DEPENDS src/*.cpp)
muster_plugin_library(muster_client ${sources})
target_link_libraries(muster_client
  PUBLIC muster_base muster::protocol OpenSSL::SSL OpenSSL::Crypto PRIVATE Boost::headers Threads::Threads)
target_compile_definitions(muster_client PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")

# Connections to all brokers of a cluster. Only the plugins that work with an upstream need them.
file(GLOB sources CONFIGURE_DEPENDS cluster/*.cpp)
muster_plugin_library(muster_cluster_client ${sources})
target_include_directories(muster_cluster_client PRIVATE .)
target_link_libraries(muster_cluster_client PUBLIC muster_client PRIVATE Boost::headers Threads::Threads)

# Tokens for OAUTHBEARER. Only the command line and the plugins that work with an upstream need them.
file(GLOB sources CONFIGURE_DEPENDS oauth/*.cpp)
muster_plugin_library(muster_oauth ${sources})
target_link_libraries(muster_oauth
  PUBLIC muster_client PRIVATE Boost::headers Boost::url nlohmann_json::nlohmann_json Threads::Threads)
target_compile_options(muster_oauth PRIVATE ${muster_O1})  # it runs rarely

add_subdirectory(codecs)
