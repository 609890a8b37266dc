# Regular expressions in Kafka's dialect: a library that plugins link.
muster_plugin_library(name_patterns character_set.cpp pattern.cpp translate.cpp)
target_link_libraries(name_patterns PRIVATE muster_base muster::protocol external::re2)
