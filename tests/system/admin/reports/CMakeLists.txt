muster_admin_test(reports blockers_test.py)
muster_admin_test(reports.given_up given_up_test.py)
muster_admin_test(reports.queue queue_test.py)
muster_admin_test(reports.share share_test.py LABELS full console)
