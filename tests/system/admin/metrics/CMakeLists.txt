# The metrics of real hosts, and the dashboard and alert rules of config/monitoring/. See docs/metrics.md.
muster_admin_test(metrics.counts counts_test.py)
muster_admin_test(metrics.exposition exposition_test.py)
muster_admin_test(metrics.monitoring monitoring_test.py LABELS full console)
muster_admin_test(metrics.on_call on_call_test.py LABELS full console)
muster_admin_test(metrics.runbook runbook_test.py)
