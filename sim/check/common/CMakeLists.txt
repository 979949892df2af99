gossamer_layer(sim_verdict
  SOURCES evaluate.cc verdict.cc
  HEADERS evaluate.h verdict.h
  DEPS gossamer::sim_scenario
  PRIVATE_DEPS absl::strings)
gossamer_cold(gossamer_sim_verdict)
