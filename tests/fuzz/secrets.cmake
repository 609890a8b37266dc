muster_fuzz(secrets_fuzz 200000 muster_base)
