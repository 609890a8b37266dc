muster_admin_test(list list_test.py)
muster_admin_test(list.large large_test.py LABELS full console)
muster_admin_test(list.modes modes_test.py LABELS full console)
