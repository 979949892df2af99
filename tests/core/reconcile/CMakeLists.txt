gossamer_test(reconcile_test
  SOURCES reconcile_test.cc
  DEPS gossamer::reconcile)
