muster_add_plugin(transactions ID org.muster.transactions VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES
    admin.cpp apis.cpp coordinator.cpp markers.cpp plugin.cpp state_machine.cpp table.cpp
    transaction.cpp
  LIBRARIES muster::protocol name_patterns)
