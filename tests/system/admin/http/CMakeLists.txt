muster_admin_test(http http_test.py)
