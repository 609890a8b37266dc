muster_fuzz(hosts_group_fuzz muster::protocol muster::sdk muster_base muster_test_support)
set(kafka_store "${PROJECT_SOURCE_DIR}/plugins/stores/kafka")
target_sources(hosts_group_fuzz PRIVATE "${kafka_store}/hosts/group_format.cpp" "${kafka_store}/hosts/leader.cpp")
target_include_directories(hosts_group_fuzz PRIVATE "${kafka_store}")
