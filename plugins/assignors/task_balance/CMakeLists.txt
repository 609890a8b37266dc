muster_add_plugin(task-balance ID org.muster.assignor.task-balance VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES by_count.cpp by_load.cpp layout.cpp plugin.cpp quotas.cpp standbys.cpp LIBRARIES assignor_loads assignor_tasks)
