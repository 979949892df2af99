# Unmodified programs on the simulator's clock, network and disks; see README.md.
if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")
  return()
endif()

# The shim runs inside other programs before their libraries are ready, so it gets no sanitizer and no C++ runtime.
add_library(gossamer_shim MODULE EXCLUDE_FROM_ALL
  shim/batch.cc shim/batch.h shim/breakpoints.h shim/channel.h shim/direct_calls.cc shim/filter.cc shim/shim.cc shim/shim.h
  shim/signals.cc shim/signals.h shim/spin_check.h shim/static_program.cc)
target_include_directories(gossamer_shim PRIVATE "${PROJECT_SOURCE_DIR}")
target_compile_options(gossamer_shim PRIVATE -O2 -Wall -Wextra -fno-exceptions -fno-sanitize=all -fvisibility=hidden
  -fno-stack-protector "-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=")
target_link_options(gossamer_shim PRIVATE -fno-sanitize=all -static-libgcc "LINKER:-z,initfirst,-z,now,--as-needed,-e,ProgramEntry")
set_target_properties(gossamer_shim PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
set(shim "${CMAKE_CURRENT_BINARY_DIR}/libgossamer_shim.so")

add_library(gossamer_guest STATIC EXCLUDE_FROM_ALL
  calls/call.cc calls/call.h
  calls/copy_calls.cc
  calls/descriptor_calls.cc
  calls/execute_call.cc
  calls/file_calls.cc
  calls/file_status_calls.cc
  calls/injected_errors.cc calls/injected_errors.h
  calls/lock_calls.cc
  calls/optional_calls.cc
  calls/paths.cc calls/paths.h
  calls/process_calls.cc
  calls/ready_sockets.cc calls/ready_sockets.h
  calls/signal_calls.cc
  calls/socket_calls.cc
  calls/socket_option_calls.cc
  calls/system_info_calls.cc
  calls/timer_calls.cc
  host/command.cc host/command.h
  host/core_binding.cc host/core_binding.h
  host/executable.cc host/executable.h
  host/host_files.cc host/host_files.h
  host/host_process.cc host/host_process.h
  host/launch.cc host/launch.h
  host/shell_words.cc host/shell_words.h
  host/wrappers.cc host/wrappers.h
  kernel/devices.cc kernel/devices.h
  kernel/disk_file.h
  kernel/environment.h
  kernel/error_source.h
  kernel/event_poll.cc kernel/event_poll.h
  kernel/file.h
  kernel/file_copies.h
  kernel/file_locks.h
  kernel/file_system.cc kernel/file_system.h
  kernel/kernel.cc kernel/kernel.h
  kernel/name_server.cc kernel/name_server.h
  kernel/pipe.cc kernel/pipe.h
  kernel/refusals.cc kernel/refusals.h
  kernel/route_socket.cc kernel/route_socket.h
  kernel/socket_file.h
  kernel/system_files.cc kernel/system_files.h
  kernel/tcp_socket.cc kernel/tcp_socket.h
  kernel/timer.cc kernel/timer.h
  kernel/udp_socket.cc kernel/udp_socket.h
  kernel/unix_socket.cc kernel/unix_socket.h
  machine.cc machine.h
  probe.cc probe.h)
target_include_directories(gossamer_guest PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_guest PUBLIC gossamer::sim_node absl::statusor PRIVATE gossamer_flags absl::cleanup absl::strings)
gossamer_reuse_pch(gossamer_guest)
gossamer_cold(gossamer_guest)

add_dependencies(gossamer_guest gossamer_shim)
set_source_files_properties(host/launch.cc PROPERTIES
  COMPILE_DEFINITIONS "GOSSAMER_SHIM_PATH=\"${shim}\"" OBJECT_DEPENDS "${shim}" SKIP_UNITY_BUILD_INCLUSION ON)
