gossamer_layer(sim_app
  SOURCES
    application_log.h
    circumstances.cc
    circumstances.h
    connection_recorder.cc
    connection_recorder.h
    evidence.cc
    evidence.h
    flow.cc
    flow.h
    judge_application.cc
    judge_application.h
    recovery.cc
    recovery.h
    reply_scanner.cc
    reply_scanner.h
    service_times.h
    silences.cc
    symptoms.cc
    symptoms.h
  HEADERS
    application_report.h
  DEPS gossamer::sim_clients gossamer::commands gossamer::resp gossamer::base
  PRIVATE_DEPS gossamer::sim_text absl::strings)
