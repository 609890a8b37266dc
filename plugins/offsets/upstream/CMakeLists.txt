# A library of its own, because binding a plugin binds all of its group protocols.
muster_add_plugin(upstream-offsets ID org.muster.upstream-offsets VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES
    admission.cpp empty_assignment.cpp group_topics.cpp group_turn.cpp placeholder.cpp plugin.cpp
    responses.cpp shard.cpp state.cpp unmoved_groups.cpp upstream_offsets.cpp waiting_members.cpp
    member_messages.cpp moves/move.cpp moves/move_request.cpp moves/mover.cpp moves/routing.cpp moves/side_calls.cpp
    moves/sides.cpp moves/commit_watch.cpp moves/probes.cpp moves/start_offsets.cpp moves/lost_offsets.cpp
  LIBRARIES group_common muster_base muster_deployment offsets_common)
