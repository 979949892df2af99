gossamer_test(sim_node_test
  SOURCES byte_streams_test.cc claim_test.cc discard_test.cc handover_test.cc lease_test.cc node_rig.h node_test.cc
          restart_test.cc shard_rig.h shutdown_test.cc
  DEPS gossamer::sim_check)

gossamer_test(sim_conformance_test
  SOURCES conformance_test.cc
  DEPS gossamer::sim_check)
