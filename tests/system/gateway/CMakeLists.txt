# Muster in front of a Kafka cluster. Each subfolder registers its own tests.
muster_test_subfolders()
