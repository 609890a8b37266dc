# Regular expressions in Kafka's dialect: a library that plugins link.
find_path(RE2_INCLUDE re2/re2.h REQUIRED)
find_library(RE2_LIBRARY re2 REQUIRED)

muster_plugin_library(name_patterns character_set.cpp pattern.cpp translate.cpp)
target_link_libraries(name_patterns PRIVATE muster_base muster::protocol "${RE2_LIBRARY}")
