# The test register.out_of_tree.
function(run)
  execute_process(COMMAND ${ARGV} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

file(REMOVE_RECURSE "${SCRATCH}")
foreach(component sdk protocol)
  run("${CMAKE_COMMAND}" --install "${BUILD}" --component ${component} --prefix "${SCRATCH}/prefix")
endforeach()
if(SANITIZE)
  set(ENV{CXXFLAGS} "-fsanitize=${SANITIZE}")
endif()
# The folder is copied, so that no relative path can reach Muster's tree.
file(COPY "${SOURCE}/plugins/groups/register/" DESTINATION "${SCRATCH}/source")
run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${SCRATCH}/source" -B "${SCRATCH}/build"
  "-DCMAKE_PREFIX_PATH=${SCRATCH}/prefix" "-DCMAKE_CXX_COMPILER=${CXX}" -DCMAKE_UNITY_BUILD=ON)
run("${CMAKE_COMMAND}" --build "${SCRATCH}/build")
set(ENV{MUSTER_TEST_REGISTER_BUILD} "${SCRATCH}/build")
run("${LIVE_TEST}")
