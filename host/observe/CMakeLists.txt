# The log and the metrics. The only user of spdlog and prometheus-cpp.
find_package(spdlog REQUIRED)
find_library(PROMETHEUS_CORE_LIBRARY prometheus-cpp-core REQUIRED)

muster_host_library(PUBLIC nlohmann_json::nlohmann_json PRIVATE spdlog::spdlog "${PROMETHEUS_CORE_LIBRARY}" Threads::Threads)
