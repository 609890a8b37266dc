# Sockets, threads and clocks: the only folder with Asio in it.
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)
add_library(muster_host_net STATIC
  answer_queue.cpp connection.cpp connection_send.cpp frames.cpp in_flight.cpp io_pool.cpp local_socket.cpp out_buffer.cpp server.cpp
  worker_pool.cpp addresses.cpp connection_memory.cpp connection_quota.cpp frame_budget.cpp connection_login.cpp login.cpp
  connection_tls.cpp certificate_set.cpp credentials.cpp)
target_sources(muster_host_net PRIVATE error_scan.cpp io_service.cpp peer_links.cpp request_stats.cpp)
target_link_libraries(muster_host_net PUBLIC muster_client muster_host_config muster_host_dispatch PRIVATE Boost::headers Threads::Threads muster_warnings)
