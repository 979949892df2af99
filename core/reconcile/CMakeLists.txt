gossamer_layer(reconcile
  SOURCES slot_plan.cc
  HEADERS slot_plan.h
  DEPS gossamer::cluster_text gossamer::resp gossamer::slots)
gossamer_cold(gossamer_reconcile)
