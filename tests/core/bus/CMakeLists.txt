gossamer_test(bus_test
  SOURCES
    codec_fields_test.cc
    codec_layout_test.cc
    codec_refuse_test.cc
    content_hash_test.cc
    fences_test.cc
    frame_reader_test.cc
    message_pool_test.cc
    message_test.cc
    name_table_test.cc
    sample_messages.cc
    sample_messages.h
    types_test.cc
  DEPS gossamer::bus
  LABELS unit)
