# What an installation holds besides binaries and the SDK, and the packages of `./dev package`.
set(data "${CMAKE_INSTALL_DATADIR}")
set(deploy "${PROJECT_SOURCE_DIR}/config/deploy")
set(CPACK_PACKAGE_CONTACT "The Muster project <muster@example.org>" CACHE STRING "The maintainer of the packages")
install(FILES "${deploy}/completion/muster.bash" RENAME muster DESTINATION "${data}/bash-completion/completions" COMPONENT host)
install(FILES "${deploy}/completion/muster.zsh" RENAME _muster DESTINATION "${data}/zsh/vendor-completions" COMPONENT host)
install(FILES "${deploy}/completion/muster.fish" DESTINATION "${data}/fish/vendor_completions.d" COMPONENT host)
install(DIRECTORY ../../config DESTINATION "${data}/muster" COMPONENT host
  PATTERN deploy EXCLUDE PATTERN monitoring EXCLUDE)
install(DIRECTORY ../../config/monitoring "${deploy}/helm" DESTINATION "${data}/muster" COMPONENT host)
install(DIRECTORY ../../docs DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT host)
install(DIRECTORY ../../host/admin/console/vendor/ DESTINATION "${CMAKE_INSTALL_DOCDIR}/console" COMPONENT host
  FILES_MATCHING PATTERN LICENSE.txt)
install(FILES ../../README.md ../../CHANGELOG.md ../../SECURITY.md ../../LICENSE ../../NOTICE DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT host)
install(FILES "${deploy}/muster.service" "${deploy}/muster.toml" DESTINATION "${data}/muster/systemd" COMPONENT host)
install(FILES ../../LICENSE ../../NOTICE DESTINATION "${data}/doc/muster-sdk" COMPONENT sdk)

# Only the Debian package writes outside its prefix.
install(FILES "${deploy}/muster.toml" DESTINATION /etc/muster COMPONENT service EXCLUDE_FROM_ALL)
install(FILES "${deploy}/muster.service" DESTINATION /lib/systemd/system COMPONENT service EXCLUDE_FROM_ALL)

# install_compressed(COMPONENT FILE COMMAND): installs the output of COMMAND, compressed, as FILE.
function(install_compressed component file command)
  cmake_path(GET file FILENAME name)
  cmake_path(GET file PARENT_PATH folder)
  set(made "${CMAKE_CURRENT_BINARY_DIR}/${name}")
  install(CODE "execute_process(COMMAND ${command} COMMAND gzip -9n OUTPUT_FILE \"${made}\" COMMAND_ERROR_IS_FATAL ANY)"
    COMPONENT ${component} ${ARGN})
  install(FILES "${made}" DESTINATION "${folder}" COMPONENT ${component} ${ARGN})
endfunction()

# What Debian Policy asks of each package.
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
configure_file(debian/changelog.in changelog @ONLY)
set(packages muster muster-sdk)
set(components service sdk_debian)
foreach(package component IN ZIP_LISTS packages components)
  install(FILES debian/copyright DESTINATION "${data}/doc/${package}" COMPONENT ${component} EXCLUDE_FROM_ALL)
  install_compressed(${component} "${data}/doc/${package}/changelog.gz"
    "cat \"${CMAKE_CURRENT_BINARY_DIR}/changelog\"" EXCLUDE_FROM_ALL)
endforeach()

if(TARGET muster)
  install_compressed(host "${CMAKE_INSTALL_MANDIR}/man1/muster.1.gz" "\"$<TARGET_FILE:muster>\" manual")

  # The tarball brings its own shared libraries. The Debian package brings only a C++ runtime that is not the system's.
  get_property(plugins GLOBAL PROPERTY MUSTER_PLUGINS)
  list(TRANSFORM plugins REPLACE ".+" "$<TARGET_FILE:\\0>")
  foreach(component runtime compiler_runtime)
    install(CODE "set(executable \"$<TARGET_FILE:muster>\")
                  set(plugins \"${plugins}\")
                  set(component ${component})
                  set(strip \"${CMAKE_STRIP}\")
                  include(\"${CMAKE_CURRENT_SOURCE_DIR}/runtime_libraries.cmake\")"
      COMPONENT ${component} EXCLUDE_FROM_ALL)
  endforeach()
  # DT_RPATH, unlike DT_RUNPATH, also applies to the plugins, which load from private copies.
  set_target_properties(muster PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/muster/runtime")
  target_link_options(muster PRIVATE LINKER:--disable-new-dtags)
endif()

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PROJECT_CONFIG_FILE "${CMAKE_CURRENT_SOURCE_DIR}/packages.cmake")
set(CPACK_PACKAGE_DIRECTORY "${CMAKE_BINARY_DIR}/packages")
set(CPACK_PACKAGE_FILE_NAME "muster-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}")
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
include(CPack)
