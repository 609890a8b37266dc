# `./dev demo` and its workloads. The demo takes the default ports if they are free, so it runs alone.
muster_admin_test(demo demo_test.py LABELS full console)
set_tests_properties(admin.demo PROPERTIES RUN_SERIAL ON)
