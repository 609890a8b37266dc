# Pauses, drains and live resets, lag in seconds, and the stored history.
muster_admin_test(steering commands_test.py)
muster_admin_test(steering.incidents incidents_test.py)
muster_admin_test(steering.retention retention_test.py LABELS full console)
muster_admin_test(steering.lag lag_test.py)
muster_admin_test(steering.stuck stuck_test.py ARGS Embedded)
muster_admin_test(steering.stuck.modes stuck_test.py LABELS full console ARGS Gateway Hosts)
muster_admin_test(steering.faults faults_test.py LABELS full console)
