muster_fuzz(acls_fuzz 200000 muster_acls)
