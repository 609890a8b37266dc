# Several hosts that share the Kafka store.
muster_test_subfolders()
