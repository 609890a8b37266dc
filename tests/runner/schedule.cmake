# Read by ctest after the tests. The longest start first, and each takes as many of ctest's jobs as it uses of a core.
# Six jobs are a whole core. No test takes more, since ctest would start it last and leave a core idle.
file(STRINGS "${CMAKE_CURRENT_LIST_DIR}/costs.tsv" rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  string(REGEX MATCH "^(.*)\t([0-9]+)\t([0-9]+)$" row "${row}")
  math(EXPR jobs "1 + 6 * ${CMAKE_MATCH_3} / ${CMAKE_MATCH_2}")
  if(jobs GREATER 6)
    set(jobs 6)
  endif()
  set_tests_properties("${CMAKE_MATCH_1}" PROPERTIES COST ${CMAKE_MATCH_2} PROCESSORS ${jobs})
endforeach()
