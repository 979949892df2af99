gossamer_test(reconcile_test
  SOURCES job_test.cc pod_test.cc reconcile_test.cc three_shards.h
  DEPS gossamer::reconcile)
