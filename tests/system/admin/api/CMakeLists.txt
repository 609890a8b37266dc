muster_admin_test(api routes_test.py)
muster_admin_test(api.previews previews_test.py)
muster_admin_test(api.modes modes_test.py LABELS full console)
muster_admin_test(api.streams streams_test.py LABELS full console)
