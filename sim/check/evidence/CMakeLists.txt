gossamer_layer(sim_evidence
  SOURCES
    command_effects.cc command_effects.h
    data_examination.cc data_examination.h
    examination.cc
    final_read.cc final_read.h
    hazard_recorder.cc
    known_crashes.h
    map_fetcher.cc map_fetcher.h
    node_examination.cc node_examination.h
    program_report.h
    run_logger.cc run_logger.h
    subscribers.cc subscribers.h
  HEADERS examination.h hazard_recorder.h
  DEPS gossamer::sim_app gossamer::sim_history gossamer::sim_model
  PRIVATE_DEPS absl::strings absl::str_format)
