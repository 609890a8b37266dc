# What real hosts remember for an assignor, and who may read that and its reasons.
foreach(build 1 2)
  add_library(counting${build} MODULE counting.c)
  target_compile_definitions(counting${build} PRIVATE BUILD=${build})
  target_link_libraries(counting${build} PRIVATE muster::sdk muster_warnings)
endforeach()
muster_admin_test(memory memory_test.py ARGS Isolated)
muster_admin_test(memory.all memory_test.py LABELS full console ARGS InProcess Rights)
