muster_fuzz(command_line_fuzz muster_base CLI11::CLI11)
target_sources(command_line_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host/cli/strict_words.cpp")
target_include_directories(command_line_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host")
