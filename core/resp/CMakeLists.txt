gossamer_layer(resp
  SOURCES client_session.cc client_session.h double_text.cc reply_buffer.cc reply_parser.cc reply_parser.h reply_writer.cc request_parser.cc request_reader.cc
  HEADERS double_text.h reply_buffer.h reply_writer.h request_parser.h request_reader.h
  DEPS gossamer::base)
