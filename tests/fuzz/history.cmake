muster_fuzz(history_fuzz 300000 muster_host_runtime muster::protocol)
