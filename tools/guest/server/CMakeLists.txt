# What --real and --binary know about Valkey, Redis and gossamer-server as external programs: versions, configuration, files and logs.
add_library(gossamer_real_server STATIC
  clocks.h
  changed_lines.cc changed_lines.h
  config_file.cc config_file.h
  crash_log.cc crash_log.h
  directives.cc directives.h
  known_bugs.cc known_bugs.h
  log_events.cc log_events.h
  log_file.cc log_file.h
  log_line.cc log_line.h
  node_files.cc node_files.h
  process.cc process.h
  program.cc program.h
  source_lines.cc source_lines.h)
target_include_directories(gossamer_real_server PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_real_server PUBLIC gossamer::sim gossamer::resp PRIVATE gossamer_flags gossamer_os absl::strings)
gossamer_reuse_pch(gossamer_real_server)
gossamer_cold(gossamer_real_server ONCE)
