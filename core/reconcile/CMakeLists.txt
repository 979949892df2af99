gossamer_layer(reconcile
  SOURCES apply.cc heal.cc job.cc lost_shard.cc move_slots.cc observation.cc passwords.cc pod.cc reconcile.cc restart.cc retire.cc
    slot_plan.cc start_and_stop.cc step_run.cc survey.cc volume.cc
  HEADERS job.h observation.h passwords.h pod.h reconcile.h slot_plan.h step_run.h survey.h volume.h
  DEPS gossamer::cluster_text gossamer::resp gossamer::slots gossamer::sync)
gossamer_cold(gossamer_reconcile)
