# The small mechanisms that the host, the Kafka client and the built-in plugins share. It is not
# installed, so code that must build out of tree cannot use it.
if(NOT protocol/client IN_LIST muster_folders)
  return()  # The SDK and the protocol package build without its dependencies.
endif()
muster_plugin_library(muster_base ascii.cpp descriptor.cpp durable_file.cpp ip_range.cpp private_directory.cpp secrets.cpp
  subprocess.cpp survival.cpp text_file.cpp threads.cpp)
target_link_libraries(muster_base PRIVATE Boost::headers external::utfcpp)
# A plugin that reads no address then links nothing of Asio.
set_source_files_properties(ip_range.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
