# Scenarios against real processes: gossamer-sim run --real.
add_library(gossamer_real_cluster STATIC
  agreement.cc agreement.h
  check_scenario.cc check_scenario.h
  cluster.cc cluster.h
  comparison.cc comparison.h
  comparison_json.cc
  comparison_text.cc
  journal.h
  machine.cc machine.h
  observation.cc observation.h
  pipeline.cc pipeline.h
  ports.cc ports.h
  process_access.cc process_access.h
  real_backend.cc real_backend.h
  real_clients.cc real_clients.h
  real_node.cc real_node.h
  real_run.cc real_run.h
  timeline.cc timeline.h)
target_include_directories(gossamer_real_cluster PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_real_cluster
  PUBLIC gossamer_net gossamer_real_server nlohmann_json::nlohmann_json
  PRIVATE gossamer_flags absl::strings absl::str_format)
gossamer_reuse_pch(gossamer_real_cluster)
gossamer_cold(gossamer_real_cluster ONCE)
