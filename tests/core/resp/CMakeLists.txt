gossamer_test(resp_test
  SOURCES client_session_test.cc reply_parser_test.cc reply_writer_test.cc request_parser_test.cc
  DEPS gossamer::resp)
