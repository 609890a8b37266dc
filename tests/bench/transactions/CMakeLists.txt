# The native load tool of transactions.
add_executable(transaction_load transaction_load.cpp)
target_link_libraries(transaction_load PRIVATE bench_client)
