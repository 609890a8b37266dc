muster_fuzz(named_topics_fuzz)
target_include_directories(named_topics_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(named_topics_fuzz PRIVATE nlohmann_json::nlohmann_json)
