# Running assignors. Shards start these jobs, and the jobs use the runtime's ports, so they share a library.
target_sources(muster_host_runtime PRIVATE
  assignor_job.cpp assignor_set.cpp loads.cpp partition_assignor_run.cpp partition_view.cpp
  share_assignor_run.cpp task_assignor_run.cpp task_placement.cpp)
