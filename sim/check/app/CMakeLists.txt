gossamer_layer(sim_app
  SOURCES
    application_log.h
    circumstances.cc
    circumstances.h
    connection_recorder.cc
    connection_recorder.h
    consumers.cc
    consumers.h
    data/follow_writes.cc data/follow_writes.h
    data/repeated_writes.cc data/repeated_writes.h
    data/replay_keys.cc data/replay_keys.h
    data/version_tree.h
    data/write_log.h
    data/write_recorder.cc data/write_recorder.h
    evidence.cc
    evidence.h
    flow.cc
    flow.h
    http_failures.cc
    http_failures.h
    http_response_parser.cc
    http_response_parser.h
    judge_application.cc
    judge_application.h
    judge_process.cc
    judge_process.h
    process_log.h
    recovery.cc
    recovery.h
    service_times.h
    source_log.h
    source_recorder.cc
    source_recorder.h
    silences.cc
    symptoms.cc
    symptoms.h
    wire/conversation.cc wire/conversation.h
    wire/reply_scanner.cc wire/reply_scanner.h
  HEADERS
    application_report.h
    process_report.h
  DEPS gossamer::sim_history gossamer::sim_clients gossamer::commands gossamer::resp gossamer::base
  PRIVATE_DEPS gossamer::sim_text absl::strings)
