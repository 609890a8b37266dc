# The log and the metrics. The only user of spdlog and prometheus-cpp.
muster_host_library(PUBLIC nlohmann_json::nlohmann_json PRIVATE spdlog::spdlog external::prometheus-cpp-core external::utfcpp Threads::Threads)
