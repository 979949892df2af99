gossamer_test(keyspace_test
  SOURCES collections_test.cc index_test.cc keyspace_test.cc slab_test.cc sorted_blocks_test.cc table_builder_test.cc
  DEPS gossamer::keyspace)
