# The runtime's core, the dispatcher and the plugins that were built, run from one seed.
set(plugins classic consumer offsets rack-aware range share share-pooled share-simple sticky streams uniform)
muster_tests_of(${plugins} share_fake_broker)

# A host without threads, sockets or a clock of its own.
add_library(muster_simulated_host STATIC
  fault_store.cpp faulty_assignor.cpp faulty_task_assignor.cpp network.cpp plugin_files.cpp sim_broker.cpp sim_host.cpp
  topics.cpp)
target_link_libraries(muster_simulated_host PUBLIC muster_test_world PRIVATE muster_warnings ${CMAKE_DL_LIBS})
add_dependencies(muster_simulated_host ${plugins})

add_executable(simulation_test
  classic_assignor.cpp classic_member.cpp classic_member_answers.cpp consumer_member.cpp
  consumer_member_answers.cpp deployment.cpp hand_over_test.cpp
  main.cpp member.cpp offset_ledger.cpp rejection_test.cpp simulation_test.cpp streams_app.cpp
  streams_checks.cpp streams_member.cpp streams_member_answers.cpp waiting_test.cpp world.cpp world_checks.cpp
  world_assignors.cpp world_happenings.cpp world_settling.cpp world_steering.cpp world_streams.cpp
  hosts/hosts_test.cpp hosts/peer_links.cpp hosts/request_audit.cpp hosts/several_hosts.cpp
  hosts/cuts_test.cpp hosts/several_hosts_cuts.cpp hosts/several_hosts_faults.cpp hosts/several_hosts_owners.cpp
  share/queue_model.cpp share/share_member.cpp share/share_world.cpp)
target_link_libraries(simulation_test PRIVATE
  muster_simulated_host muster_host_dispatch muster_linkage share_fake_broker muster_warnings external::re2 GTest::gtest)
gtest_discover_tests(simulation_test TEST_FILTER "-Seed/Cuts.*" PROPERTIES LABELS simulation)
add_test(NAME simulation.stepping-aside COMMAND simulation_test --gtest_filter=Seed/Cuts.*)
set_tests_properties(simulation.stepping-aside PROPERTIES LABELS simulation)
foreach(world soak streams-soak share-soak)
  add_test(NAME simulation.${world} COMMAND env MUSTER_SOAK_FIRST={seed} MUSTER_SOAK_SEEDS=0 $<TARGET_FILE:simulation_test> --${world})
  set_tests_properties(simulation.${world} PROPERTIES LABELS "soak;simulation")
endforeach()
add_test(NAME simulation.hosts COMMAND simulation_test --hosts-seeds {seed} 200)
set_tests_properties(simulation.hosts PROPERTIES LABELS "soak;simulation;cluster")
add_test(NAME simulation.cuts COMMAND simulation_test --hosts-seeds 1 1000 --hosts-with-cuts)
set_tests_properties(simulation.cuts PROPERTIES LABELS "full;simulation;cluster")

set_target_properties(muster_simulated_host simulation_test PROPERTIES MUSTER_OPTIMIZE 1)
