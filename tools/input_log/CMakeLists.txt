# What a server writes with --gossamer-record-inputs and gossamer-sim replay-node runs again.
gossamer_proto(input_log_proto PROTOS input_log.proto)

add_library(gossamer_input_log STATIC
  effects_hash.cc effects_hash.h
  incident.cc incident.h
  input_log.cc input_log.h
  input_replay.cc input_replay.h)
target_include_directories(gossamer_input_log PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_input_log
  PUBLIC gossamer::cluster gossamer::input_log_proto absl::statusor
  PRIVATE gossamer_flags absl::str_format)
gossamer_reuse_pch(gossamer_input_log)
