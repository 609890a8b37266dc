# The packages of `./dev package`, unpacked outside the checkout.
muster_tests_of(muster)
set(packages "${CMAKE_CURRENT_BINARY_DIR}/packages")
add_test(NAME packaging.build COMMAND "${CMAKE_CPACK_COMMAND}" --config "${CMAKE_BINARY_DIR}/CPackConfig.cmake" -B "${packages}")
set_tests_properties(packaging.build PROPERTIES LABELS "full;sdk" FIXTURES_SETUP packages TIMEOUT 600)
set(unpacked "${CMAKE_CURRENT_SOURCE_DIR}/unpacked.sh" "${packages}")
foreach(format deb tarball)
  foreach(part contents c cpp rust python java store protocol rollout)
    add_test(NAME packaging.${format}.${part} COMMAND ${unpacked} ${format} ${part})
    set_tests_properties(packaging.${format}.${part} PROPERTIES LABELS "full;sdk" FIXTURES_REQUIRED packages TIMEOUT 900 SKIP_RETURN_CODE 77)
  endforeach()
  set_property(TEST packaging.${format}.contents APPEND PROPERTY LABELS tree)
endforeach()
# Both packages have the same SDK, which packaging.released checks.
muster_rotate(packaging.deb.c packaging.deb.python packaging.tarball.cpp packaging.tarball.rust packaging.tarball.java
  packaging.tarball.store packaging.tarball.protocol packaging.tarball.rollout)
set(released "${CMAKE_CURRENT_SOURCE_DIR}/released.sh" "${packages}" "${CMAKE_BINARY_DIR}")
add_test(NAME packaging.released COMMAND ${released} deb)
add_test(NAME packaging.released.tarball COMMAND ${released} tarball)
set_tests_properties(packaging.released packaging.released.tarball
  PROPERTIES LABELS "full;sdk" FIXTURES_REQUIRED packages TIMEOUT 1800 SKIP_RETURN_CODE 77)
muster_rotate(packaging.released.tarball)

add_test(NAME packaging.image COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/image_test.py" "${packages}")
set_tests_properties(packaging.image PROPERTIES LABELS "full;tree" FIXTURES_REQUIRED "packages;release-37e0082f" TIMEOUT 1800)

add_test(NAME packaging.service_config COMMAND muster check "${PROJECT_SOURCE_DIR}/config/deploy/muster.toml"
  --set "host.data_dir=${CMAKE_CURRENT_BINARY_DIR}/data")
set_tests_properties(packaging.service_config PROPERTIES LABELS unit)

add_test(NAME packaging.helm COMMAND env "MUSTER_BUILD=${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/helm/run.sh")
add_test(NAME packaging.helm.alerts COMMAND env "MUSTER_BUILD=${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/helm/run.sh" alerts)
set_tests_properties(packaging.helm packaging.helm.alerts PROPERTIES
  RESOURCE_LOCK kubernetes_tools LABELS "full;cluster" TIMEOUT 1200 SKIP_RETURN_CODE 77)
