gossamer_test(sim_app_test
  SOURCES connection_recorder_test.cc consumers_test.cc follow_writes_test.cc http_response_parser_test.cc
    judge_process_test.cc recovery_test.cc
  DEPS gossamer::sim_app
  LABELS unit)
