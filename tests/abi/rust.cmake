# The test sdk.installed.rust: a plugin that declares the C structs itself, as the Rust example of the
# first release did, still builds, loads and assigns. tests/system/rust covers the crate.
find_program(RUSTC rustc HINTS "$ENV{HOME}/.cargo/bin")
if(NOT RUSTC)
  message("SKIPPED: there is no rustc")
  return()
endif()
set(source "${CMAKE_CURRENT_LIST_DIR}/handwritten_assignor.rs")
set(library "${SCRATCH}/round_robin_rs.so")
file(MAKE_DIRECTORY "${SCRATCH}")
foreach(command IN ITEMS
    "${RUSTC}|--edition|2021|--crate-type|cdylib|-O|-D|warnings|${source}|-o|${library}"
    "${MANIFEST}|${library}|${SCRATCH}/plugin.toml"
    "${CMAKE_COMMAND}|-D|NM=${NM}|-D|PLUGIN=${library}|-P|${ONE_SYMBOL}"
    "${ENTRY_IS_PURE}|${library}"
    "${ASSIGNS}|${library}")
  string(REPLACE "|" ";" command "${command}")
  execute_process(COMMAND ${command} COMMAND_ERROR_IS_FATAL ANY)
endforeach()
