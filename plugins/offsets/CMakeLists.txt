muster_add_plugin(offsets ID org.muster.offsets VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES
    answers.cpp bodies.cpp committed_offsets.cpp delete_groups.cpp describe_groups.cpp
    list_groups.cpp offset_commit.cpp offset_delete.cpp offset_fetch.cpp offsets_shard.cpp
    plugin.cpp records.cpp refusals.cpp sweep.cpp
  LIBRARIES muster::protocol)
