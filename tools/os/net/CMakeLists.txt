# The blocking RESP client of the audit, --real and gossamer-reconcile.
add_library(gossamer_net STATIC
  connection.cc connection.h
  error.h
  loopback_client.cc loopback_client.h
  sockets.cc sockets.h
  tls_context.cc tls_context.h)
target_include_directories(gossamer_net PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_net
  PUBLIC gossamer::resp absl::statusor
  PRIVATE gossamer_flags gossamer::cluster_text OpenSSL::SSL Threads::Threads)
gossamer_reuse_pch(gossamer_net)
gossamer_cold(gossamer_net)
