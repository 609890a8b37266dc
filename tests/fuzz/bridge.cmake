muster_fuzz(bridge_fuzz 500000 bridge_static)
