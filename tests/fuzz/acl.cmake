muster_fuzz(acls_fuzz muster_acls)
