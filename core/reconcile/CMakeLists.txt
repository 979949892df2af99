gossamer_layer(reconcile
  SOURCES apply.cc heal.cc lost_shard.cc move_slots.cc observation.cc reconcile.cc restart.cc retire.cc slot_plan.cc start_and_stop.cc
    step_run.cc survey.cc
  HEADERS observation.h reconcile.h slot_plan.h step_run.h survey.h
  DEPS gossamer::cluster_text gossamer::resp gossamer::slots)
gossamer_cold(gossamer_reconcile)
