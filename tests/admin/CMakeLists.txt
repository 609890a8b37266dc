# The admin API, the console and the metrics, against real hosts and clients.
muster_test_subfolders()
