# What the host and the built-in plugins both need from the operating system. It is not installed.
muster_plugin_library(muster_base durable_file.cpp)
