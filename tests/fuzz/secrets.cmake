muster_fuzz(secrets_fuzz muster_base)
