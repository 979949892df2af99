gossamer_test(sim_audit_test
  SOURCES advice_test.cc health_test.cc sync_shards_test.cc paste_test.cc remedy_test.cc reported_cluster.h
  DEPS gossamer::sim_audit_report)
