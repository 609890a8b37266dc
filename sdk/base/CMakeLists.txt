# The small mechanisms that the host, the Kafka client and the built-in plugins share. It is not
# installed, so code that must build out of tree cannot use it.
muster_plugin_library(muster_base ascii.cpp descriptor.cpp durable_file.cpp private_directory.cpp secrets.cpp
  subprocess.cpp survival.cpp threads.cpp)
