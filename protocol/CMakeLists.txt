# The wire codec. A generator turns schemas/ into C++ in the build folder, one header and one source
# a message.
add_executable(muster_protocol_generator
  generator/emit_header.cpp generator/emit_probes.cpp generator/emit_source.cpp
  generator/emit_tables.cpp generator/expressions.cpp generator/indented.cpp generator/main.cpp
  generator/emit_layouts.cpp generator/names.cpp generator/schema.cpp)
target_link_libraries(muster_protocol_generator PRIVATE nlohmann_json::nlohmann_json muster_warnings)
# Nearly everything waits for the generator, and its runs are short.
target_compile_options(muster_protocol_generator PRIVATE -O0)

set(schemas "${CMAKE_CURRENT_SOURCE_DIR}/schemas")
set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
set(generated_include "${generated}/muster/protocol")

# snake_case as in generator/names.cpp.
function(muster_snake_case name result)
  string(REPLACE "KRaft" "Kraft" name "${name}")
  string(REGEX REPLACE "([a-z0-9])([A-Z])" "\\1_\\2" name "${name}")
  string(REGEX REPLACE "([A-Z])([A-Z][a-z0-9])" "\\1_\\2" name "${name}")
  string(TOLOWER "${name}" name)
  set(${result} "${name}" PARENT_SCOPE)
endfunction()

set(schema_files)
set(generated_files)
# The extensions are Muster's own APIs. They stay out of the tables of Kafka's APIs.
foreach(folder messages records extensions)
  file(GLOB paths CONFIGURE_DEPENDS "${schemas}/${folder}/*.json")
  foreach(path IN LISTS paths)
    file(STRINGS "${path}" gone REGEX "\"validVersions\": *\"none\"")
    if(gone)
      continue()  # Kafka keeps the schema of a removed message to keep its key; it has no versions.
    endif()
    cmake_path(GET path STEM name)
    muster_snake_case("${name}" file)
    string(REPLACE extensions messages output "${folder}")
    set(base "${generated_include}/${output}/${file}")
    add_custom_command(OUTPUT "${base}.hpp" "${base}.cpp"
      COMMAND muster_protocol_generator message "${path}" "${base}"
      DEPENDS muster_protocol_generator "${path}" COMMENT "" VERBATIM)
    if(NOT folder STREQUAL extensions)
      list(APPEND schema_files "${path}")
    endif()
    list(APPEND generated_files "${base}.hpp" "${base}.cpp")
  endforeach()
endforeach()
add_custom_command(OUTPUT "${generated_include}/errors.hpp" "${generated_include}/errors.cpp"
  COMMAND muster_protocol_generator errors "${schemas}/errors.json" "${generated_include}/errors"
  DEPENDS muster_protocol_generator "${schemas}/errors.json" COMMENT "" VERBATIM)
add_custom_command(OUTPUT "${generated_include}/apis.hpp" "${generated_include}/apis.cpp"
  COMMAND muster_protocol_generator apis "${schemas}/apis.json" "${generated_include}/apis"
    ${schema_files}
  DEPENDS muster_protocol_generator "${schemas}/apis.json" ${schema_files} COMMENT "" VERBATIM)
list(APPEND generated_files "${generated_include}/errors.hpp" "${generated_include}/errors.cpp"
  "${generated_include}/apis.hpp" "${generated_include}/apis.cpp")
add_custom_command(OUTPUT "${generated_include}/layout.cpp"
  COMMAND muster_protocol_generator layouts "${generated_include}/layout.cpp" ${schema_files}
  DEPENDS muster_protocol_generator ${schema_files} COMMENT "" VERBATIM)
list(APPEND generated_files "${generated_include}/layout.cpp")
# A separate object file keeps the tables out of the plugins, which do not use them.
set_source_files_properties("${generated_include}/layout.cpp" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# compile_as_one(NAME SOURCE...): NAME in the generated folder includes the sources, and is compiled in their place.
function(compile_as_one name)
  set_source_files_properties(${ARGN} PROPERTIES HEADER_FILE_ONLY ON)
  list(JOIN ARGN "\"\n#include \"" includes)
  file(CONFIGURE OUTPUT "${generated}/${name}" CONTENT "#include \"${includes}\"\n")
  set_source_files_properties("${generated}/${name}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  set(generated_files ${generated_files} "${generated}/${name}" PARENT_SCOPE)
endfunction()

# The messages of administrators and controllers are rare, so they are one file with less optimisation.
set(rare_files ${generated_files})
set(rare_words alter create delete describe update quorum vote regist token telemetry reassign elect
  allocate replicas broker_heartbeat envelope snapshot kraft leader_change list_config list_transactions
  move_group rebalance_group reload steer_group share_group_state_re share_group_state_summary principal)
list(JOIN rare_words "|" rare_words)
list(FILTER rare_files INCLUDE REGEX "/messages/[a-z_]*(${rare_words})[a-z_]*[.]cpp$")
compile_as_one(rare.cpp ${rare_files})
set_source_files_properties("${generated}/rare.cpp" PROPERTIES COMPILE_OPTIONS "${muster_Og}" SKIP_PRECOMPILE_HEADERS ON)

set(written_files
  src/crc32c.cpp src/java_duration.cpp src/java_string.cpp src/reader.cpp src/record_batch.cpp
  src/record_batch_builder.cpp src/records.cpp src/request_header.cpp src/types.cpp src/writer.cpp)
if(CMAKE_UNITY_BUILD)
  list(TRANSFORM written_files PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
  compile_as_one(written.cpp ${written_files})
endif()
add_library(muster_protocol STATIC ${written_files} ${generated_files})
# Most of a generated file's compile time is its includes, so they are batched in every preset.
set_source_files_properties(${written_files} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set_target_properties(muster_protocol PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 160)
# A plugin keeps only the messages that it uses.
target_compile_options(muster_protocol PRIVATE -ffunction-sections -fdata-sections)
target_link_options(muster_protocol INTERFACE LINKER:--gc-sections)
add_library(muster::protocol ALIAS muster_protocol)
target_include_directories(muster_protocol PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>"
  "$<BUILD_INTERFACE:${generated}>"
  "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
target_compile_features(muster_protocol PUBLIC cxx_std_23)
target_link_libraries(muster_protocol PRIVATE $<BUILD_INTERFACE:muster_warnings>)
set_target_properties(muster_protocol PROPERTIES EXPORT_NAME protocol
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

set(package "${CMAKE_INSTALL_LIBDIR}/cmake/muster_protocol")
write_basic_package_version_file("${CMAKE_CURRENT_BINARY_DIR}/muster_protocol-config-version.cmake"
  COMPATIBILITY SameMajorVersion)
install(TARGETS muster_protocol EXPORT muster_protocol-targets
  ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT protocol)
install(DIRECTORY include/ DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT protocol)
install(DIRECTORY "${generated}/" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT protocol
  FILES_MATCHING PATTERN "*.hpp")
install(EXPORT muster_protocol-targets NAMESPACE muster:: DESTINATION "${package}"
  COMPONENT protocol)
install(FILES cmake/muster_protocol-config.cmake
  "${CMAKE_CURRENT_BINARY_DIR}/muster_protocol-config-version.cmake"
  DESTINATION "${package}" COMPONENT protocol)

# The tests generate from the same schemas.
set_property(GLOBAL PROPERTY MUSTER_PROTOCOL_SCHEMAS "${schema_files}")
