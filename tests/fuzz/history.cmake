muster_fuzz(history_fuzz muster_host_runtime muster::protocol)
