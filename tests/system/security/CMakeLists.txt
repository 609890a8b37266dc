# TLS, logins and ACLs. Each subfolder registers its own tests.
muster_test_subfolders()
