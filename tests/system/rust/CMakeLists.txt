# The Rust crate, its example and plugins made with it. Cargo builds them when a test runs. Label sdk.
muster_tests_of(muster)

set(quick CARGO_PROFILE_DEV_DEBUG=0 CARGO_INCREMENTAL=0)
function(rust_test name labels)
  add_test(NAME rust.${name} COMMAND ${ARGN})
  set_tests_properties(rust.${name} PROPERTIES LABELS "${labels}" SKIP_RETURN_CODE 77 TIMEOUT 300
    ENVIRONMENT "CARGO_TARGET_DIR=${CMAKE_CURRENT_BINARY_DIR}/target;CC=${CMAKE_C_COMPILER};${quick}")
endfunction()

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
set(sdk "${PROJECT_SOURCE_DIR}/sdk")
rust_test(crate sdk "${here}/cargo.sh" test --locked --manifest-path "${sdk}/rust/Cargo.toml")
rust_test(example "full;sdk"
  "${here}/cargo.sh" test --locked --manifest-path "${sdk}/examples/assignor-rust/Cargo.toml")
rust_test(abort_is_refused sdk "${here}/cargo.sh" check --locked --config "profile.dev.panic='abort'"
  --manifest-path "${sdk}/examples/assignor-rust/Cargo.toml")
set_tests_properties(rust.abort_is_refused PROPERTIES
  PASS_REGULAR_EXPRESSION "error: muster-sdk must catch panics")

foreach(source git installed)
  rust_test(dependency.${source} "full;sdk" "${here}/dependency.sh" "${CMAKE_BINARY_DIR}" ${source})
endforeach()
rust_test(host_survives_a_panic "full;sdk" "${here}/panic.sh" "${CMAKE_BINARY_DIR}")
