# The parsers need only sdk/base, so the target does not link the command line.
muster_fuzz(reset_arguments_fuzz muster_base)
target_sources(reset_arguments_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host/admin/operations/reset_arguments.cpp")
target_include_directories(reset_arguments_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/host")
