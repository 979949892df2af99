gossamer_test(sim_evidence_test
  SOURCES examined_world.h exemptions_test.cc final_read_test.cc procedures_test.cc
  DEPS gossamer::sim_check gossamer::sim_report
  LABELS unit)
