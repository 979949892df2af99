# Asio is slow to compile: only the sources that hold sockets include it.
find_path(GOSSAMER_ASIO_INCLUDE asio/io_context.hpp)
if(NOT GOSSAMER_ASIO_INCLUDE)
  message(FATAL_ERROR "Missing asio, which gossamer-server needs. Install it: apt-get install -y libasio-dev")
endif()
add_library(gossamer_asio INTERFACE)
target_include_directories(gossamer_asio SYSTEM INTERFACE "${GOSSAMER_ASIO_INCLUDE}")
target_compile_definitions(gossamer_asio INTERFACE ASIO_STANDALONE ASIO_NO_DEPRECATED)
target_link_libraries(gossamer_asio INTERFACE Threads::Threads)

find_package(OpenSSL 3 QUIET)
gossamer_require(OpenSSL::SSL libssl-dev)

add_library(gossamer_server_tool STATIC
  aligned_clocks.h
  atomic_file.cc atomic_file.h
  background_dump.cc background_dump.h
  background_thread.cc background_thread.h
  bus_host.cc bus_host.h
  bus_calls.h
  bus_counters.cc bus_counters.h
  bus_link.cc bus_link.h
  client_connection.cc client_connection.h
  client_port.cc client_port.h
  client_replies.cc
  client_worker.cc client_worker.h
  command_meter.cc command_meter.h
  config_command.cc
  config_rewrite.cc config_rewrite.h
  crash_report.cc crash_report.h
  cycle_clock.h
  data_check_host.cc data_check_host.h
  data_directives.cc data_directives.h
  data_facts.h
  data_host.cc data_host.h
  data_lock.h
  data_side.h
  debug_bus.cc debug_bus.h
  debug_commands.cc debug_commands.h
  directive_values.h
  directives.cc directives.h
  dump_pace.h
  dump_saver.cc dump_saver.h
  dump_writer.cc dump_writer.h
  event_log.cc event_log.h
  event_loop.cc event_loop.h
  file_storage.cc file_storage.h
  handover.cc handover.h
  host_commands.cc host_commands.h
  host_names.cc host_names.h
  inbound_ids.h
  info_text.cc info_text.h
  kept_directives.cc kept_directives.h
  log.cc log.h
  message_queue.h
  message_relay.cc message_relay.h
  migrate.cc migrate.h
  migration_host.cc migration_host.h
  nodes_conf_file.cc nodes_conf_file.h
  pending_saves.h
  outbound_socket.cc outbound_socket.h
  primary_link.cc primary_link.h
  process_files.cc process_files.h
  process_title.cc process_title.h
  random_id.h
  received_snapshot.cc received_snapshot.h
  replica_feeds.cc replica_feeds.h
  server_clock.h
  server_config.cc server_config.h
  server_stats.h
  shutdown.cc shutdown.h
  sockets.cc sockets.h
  stall_watch.h
  stored_users.cc stored_users.h
  tls_context.cc tls_context.h
  tls_directives.cc tls_directives.h
  transport.cc transport.h
  waiting_clients.cc waiting_clients.h)
target_include_directories(gossamer_server_tool PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_server_tool
  PUBLIC gossamer::cluster gossamer::commands gossamer::storage gossamer_asio gossamer_input_log
  PRIVATE gossamer_flags absl::statusor absl::failure_signal_handler absl::symbolize OpenSSL::SSL)
gossamer_reuse_pch(gossamer_server_tool)

gossamer_program(gossamer-server SOURCES main.cc DEPS gossamer_server_tool)
target_compile_definitions(gossamer-server PRIVATE "GOSSAMER_VERSION=\"${PROJECT_VERSION}\"")
