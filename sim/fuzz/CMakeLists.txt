gossamer_layer(sim_fuzz
  SOURCES
    classes.cc
    coverage.cc
    draw_application.cc
    draw_application.h
    draw_cluster.cc
    draw_damage.cc draw_damage.h
    draw_group.cc draw_group.h
    draw_scenario.cc
    draw_timeline.cc
    draw_workload.cc
    draw_workload.h
    long_work.cc
    long_work.h
    one_of.h
    operations.cc
    operations.h
    procedures.cc
    procedures.h
    profile.h
    runbook.cc
    runbook.h
    shrink.cc
    symptom.cc
    timeline_builder.cc
    timeline_builder.h
  HEADERS
    classes.h
    coverage.h
    draw_cluster.h
    draw_scenario.h
    draw_timeline.h
    shrink.h
    symptom.h
  DEPS gossamer::sim_measure gossamer::sim_scenario gossamer::cluster)
gossamer_cold(gossamer_sim_fuzz)
