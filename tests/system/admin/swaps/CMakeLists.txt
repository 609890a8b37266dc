# Partitions that an assignor leaves unread, and watched swaps.
muster_admin_test(swaps.unread unread_test.py LABELS full)
muster_admin_test(swaps.unowned unowned_test.py ARGS Quick)
muster_admin_test(swaps.unowned.incidents unowned_test.py LABELS full ARGS Incidents)
muster_admin_test(swaps.grace grace_test.py LABELS full clients)
muster_admin_test(swaps.watch watch_test.py ARGS Commands)
muster_admin_test(swaps.watch.incidents watch_test.py LABELS full console ARGS Incidents Rights)
muster_admin_test(swaps.workloads workloads_test.py LABELS full clients ARGS 1)
muster_admin_test(swaps.workloads.ten_times workloads_test.py LABELS soak clients ARGS 10)
