# Run by muster_version_source. It leaves OUTPUT untouched if its text is the same.
cmake_minimum_required(VERSION 4.4)

set(COMMIT "")
# An archive that is unpacked inside another repository must not report that repository's commit.
if(EXISTS "${ROOT}/.git")
  set(git git -C "${ROOT}" --no-optional-locks)
  execute_process(COMMAND ${git} rev-parse --verify HEAD OUTPUT_VARIABLE head RESULT_VARIABLE result ERROR_QUIET)
  if(result EQUAL 0)
    string(SUBSTRING "${head}" 0 8 COMMIT)
    execute_process(COMMAND ${git} status --porcelain --untracked-files=no OUTPUT_VARIABLE edits ERROR_QUIET)
    if(edits)
      string(APPEND COMMIT -dirty)
    endif()
  endif()
endif()
configure_file("${TEMPLATE}" "${OUTPUT}" @ONLY)
