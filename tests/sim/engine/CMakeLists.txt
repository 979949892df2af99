gossamer_test(sim_engine_test
  SOURCES delay_histogram_test.cc event_queue_test.cc journal_test.cc quantiles_test.cc tick_wheel_test.cc trace_test.cc
  DEPS gossamer::sim_engine
  LABELS unit)
