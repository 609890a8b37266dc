# The metrics of real hosts, and the dashboard and alert rules of config/monitoring/. See docs/metrics.md.
muster_admin_test(metrics.counts counts_test.py)
muster_admin_test(metrics.exposition exposition_test.py ARGS Scrapes)
muster_admin_test(metrics.rules exposition_test.py LABELS full console ARGS Rules)
muster_admin_test(metrics.monitoring monitoring_test.py LABELS full console)
muster_admin_test(metrics.on_call on_call_test.py LABELS full console)
muster_admin_test(metrics.runbook runbook_test.py)
muster_admin_test(metrics.members_needed members_needed_test.py)
add_test(NAME admin.metrics.autoscaling
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" 4.4.0 1
    "${PROJECT_SOURCE_DIR}/tests/system/admin/run.sh" "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/autoscaling_test.py")
set_tests_properties(admin.metrics.autoscaling PROPERTIES LABELS "full;gateway;admin" TIMEOUT 3000 SKIP_RETURN_CODE 77)
