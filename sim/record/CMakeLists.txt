gossamer_proto(recording_proto PROTOS recording.proto)

gossamer_layer(sim_record
  SOURCES
    comparer.cc
    recording.cc
  HEADERS
    comparer.h
    recording.h
  DEPS
    gossamer::sim_model
    absl::statusor
  PRIVATE_DEPS gossamer::recording_proto absl::status absl::strings absl::str_format)
gossamer_cold(gossamer_sim_record)
