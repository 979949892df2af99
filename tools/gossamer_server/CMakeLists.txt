# Asio is slow to compile: only the sources that hold sockets include it.
find_path(GOSSAMER_ASIO_INCLUDE asio/io_context.hpp)
if(NOT GOSSAMER_ASIO_INCLUDE)
  message(FATAL_ERROR "Missing asio, which gossamer-server needs. Install it: apt-get install -y libasio-dev")
endif()
add_library(gossamer_asio INTERFACE)
target_include_directories(gossamer_asio SYSTEM INTERFACE "${GOSSAMER_ASIO_INCLUDE}")
target_compile_definitions(gossamer_asio INTERFACE ASIO_STANDALONE ASIO_NO_DEPRECATED)
target_link_libraries(gossamer_asio INTERFACE Threads::Threads)

add_library(gossamer_server_tool STATIC
  bus/bus_calls.h
  bus/bus_host.cc bus/bus_host.h
  bus/bus_link.cc bus/bus_link.h
  bus/bus_links.cc bus/bus_links.h
  bus/bus_port.cc bus/bus_port.h bus/shared_value.h
  bus/data_side.h
  bus/debug_bus.cc bus/debug_bus.h
  bus/held_input.h
  bus/inbound_ids.h
  bus/message_queue.h
  bus/message_relay.cc bus/message_relay.h
  clients/client_connection.cc clients/client_connection.h
  clients/client_port.cc clients/client_port.h
  clients/client_worker.cc clients/client_worker.h
  disk/abandoned_files.cc disk/abandoned_files.h
  disk/dump_writer.cc disk/dump_writer.h
  disk/open_file.cc disk/open_file.h
  disk/file_storage.cc disk/file_storage.h
  disk/nodes_conf_file.cc disk/nodes_conf_file.h
  net/blocking_socket.cc net/blocking_socket.h
  net/host_config.cc net/host_config.h
  net/host_names.cc net/host_names.h
  net/outbound_socket.cc net/outbound_socket.h
  net/socket_dialer.h
  net/sockets.cc net/sockets.h
  net/tls_context.cc net/tls_context.h
  net/transport.cc net/transport.h
  os/aligned_clocks.h
  os/background_thread.cc os/background_thread.h
  os/call_filter.cc os/call_filter.h
  os/crash_report.cc os/crash_report.h
  os/data_lock.h
  os/event_loop.cc os/event_loop.h
  os/heap.cc os/heap.h
  os/local_files.cc os/local_files.h
  os/log_file.cc os/log_file.h
  os/process_files.cc os/process_files.h
  os/process_title.cc os/process_title.h
  os/random_id.h
  os/resources.cc os/resources.h
  os/runbook.cc os/runbook.h
  os/supervision.cc os/supervision.h
  command_line.cc command_line.h
  config_applier.cc config_applier.h
  data_host.cc data_host.h
  system_info.cc system_info.h)
target_include_directories(gossamer_server_tool PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_server_tool
  PUBLIC gossamer::node gossamer_asio gossamer_input_log gossamer_os
  PRIVATE gossamer_flags absl::statusor absl::failure_signal_handler absl::stacktrace absl::symbolize OpenSSL::SSL)
gossamer_reuse_pch(gossamer_server_tool)

gossamer_program(gossamer-server SOURCES main.cc DEPS gossamer_server_tool)
gossamer_self_contained(gossamer-server)
target_compile_definitions(gossamer-server PRIVATE "GOSSAMER_VERSION=\"${PROJECT_VERSION}\"")

# A sanitizer brings its own heap. tools/manual/evidence/benchmarks.md compares the allocators.
if(NOT GOSSAMER_SANITIZE AND NOT GOSSAMER_FUZZ)
  find_library(GOSSAMER_JEMALLOC_LIBRARY libjemalloc_pic.a)
  if(GOSSAMER_JEMALLOC_LIBRARY)
    target_link_libraries(gossamer-server PRIVATE "${GOSSAMER_JEMALLOC_LIBRARY}" ${CMAKE_DL_LIBS})
  else()
    message(WARNING "Without jemalloc, gossamer-server keeps the memory of large values that were deleted. Install it:\n"
      "  apt-get install -y libjemalloc-dev")
  endif()
endif()
