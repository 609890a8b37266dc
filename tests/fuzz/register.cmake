muster_fuzz(register_fuzz 1500 register_static muster::sdk_testing muster_test_support)
