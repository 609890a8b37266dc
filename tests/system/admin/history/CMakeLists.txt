# The rebalance history of real hosts, through the admin API, the command line and InspectGroups.
muster_admin_test(history history_test.py ARGS OneHost)
muster_admin_test(history.deployment history_test.py ARGS Deployment LABELS full console)
