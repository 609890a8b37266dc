# muster-assignor.jar, which the bridge plugin runs. It is part of `all` but not of `plugins/all`,
# so that serving needs no JDK. The script looks for one each time, as one may be installed later.
set(jar "${CMAKE_BINARY_DIR}/plugins/bridge/muster-assignor.jar")
file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*.java)
add_custom_command(OUTPUT "${jar}" COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/build.sh" "${jar}"
  DEPENDS build.sh ${sources} VERBATIM)
add_custom_target(muster_assignor_jar ALL DEPENDS "${jar}")
install(FILES "${jar}" DESTINATION lib/muster/plugins/bridge COMPONENT plugins OPTIONAL)
install(DIRECTORY src examples DESTINATION "${CMAKE_INSTALL_DATADIR}/muster_sdk/java" COMPONENT sdk)
