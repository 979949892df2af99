# Scenarios against real processes: gossamer-sim run --real.
add_library(gossamer_real_cluster STATIC
  agreement.cc agreement.h
  check_scenario.cc check_scenario.h
  clocks.h
  cluster.cc cluster.h
  comparison.cc comparison.h
  comparison_json.cc
  comparison_text.cc
  journal.h
  log_file.cc log_file.h
  log_line.cc log_line.h
  machine.cc machine.h
  node_files.cc node_files.h
  observation.cc observation.h
  pipeline.cc pipeline.h
  ports.cc ports.h
  process.cc process.h
  process_access.cc process_access.h
  program.cc program.h
  real_backend.cc real_backend.h
  real_clients.cc real_clients.h
  real_node.cc real_node.h
  real_run.cc real_run.h
  resp_client.cc resp_client.h
  timeline.cc timeline.h)
target_include_directories(gossamer_real_cluster PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_real_cluster
  PUBLIC gossamer::sim gossamer::resp nlohmann_json::nlohmann_json
  PRIVATE gossamer_flags absl::strings absl::str_format)
gossamer_reuse_pch(gossamer_real_cluster)
gossamer_cold(gossamer_real_cluster)
