gossamer_test(persistence_test
  SOURCES aof_manifest_test.cc command_writer_test.cc defrag_pass_test.cc lzf_test.cc rdb_test.cc snapshot_test.cc
    compression_test.cc
  DEPS gossamer::persistence)
