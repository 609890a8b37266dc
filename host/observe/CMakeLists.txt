# Log, metrics, admin listener. The only user of spdlog, prometheus-cpp and (in one file) Beast.
find_package(Boost 1.81 REQUIRED)
find_package(spdlog REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(Threads REQUIRED)
find_library(PROMETHEUS_CORE_LIBRARY prometheus-cpp-core REQUIRED)

add_library(muster_host_observe STATIC admin_guard.cpp admin_route.cpp admin_server.cpp json_text.cpp log.cpp metrics.cpp valid_text.cpp)
target_include_directories(muster_host_observe PUBLIC
  "${PROJECT_SOURCE_DIR}/host" "${PROJECT_SOURCE_DIR}/sdk/include")
target_link_libraries(muster_host_observe PUBLIC muster_client PRIVATE
  muster_warnings Boost::headers spdlog::spdlog nlohmann_json::nlohmann_json
  "${PROMETHEUS_CORE_LIBRARY}" Threads::Threads)
target_sources(muster_host_observe PRIVATE plugin_histograms.cpp process_metrics.cpp)
