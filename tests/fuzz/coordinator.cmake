muster_fuzz(transaction_record_fuzz transactions_static muster::protocol muster::sdk)
target_include_directories(transaction_record_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/plugins/transactions")
