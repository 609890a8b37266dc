muster_fuzz(register_fuzz 1000 register_static muster::sdk_testing muster_test_support)
