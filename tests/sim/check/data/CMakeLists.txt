gossamer_test(sim_judge_test
  SOURCES fault_model_test.cc loss_rules_test.cc story.h
  DEPS gossamer::sim_check
  LABELS unit)
