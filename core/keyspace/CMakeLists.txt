gossamer_layer(keyspace
  SOURCES chunked_vector.h consumer_groups.cc defrag_pass.cc defrag_pass.h defrag_values.cc relocator.h
    element_list.cc field_table.cc frozen_values.cc frozen_values.h index.cc keyspace.cc
    keyspace_freeing.cc packed_integers.cc packed_texts.cc slab.cc slot_indexes.cc sorted_blocks.cc sorted_table.cc stream.cc stream_entries.cc
    table_builder.cc table_builder.h frozen_path_hash.cc frozen_path_hash.h path_hash.cc path_hash.h
  HEADERS collection.h consumer_groups.h element_list.h entry.h field_table.h index.h keyspace.h packed_integers.h packed_texts.h slab.h
    slot_indexes.h sorted_blocks.h sorted_table.h stream.h stream_entries.h stream_id.h
  DEPS gossamer::slots absl::btree absl::function_ref
  PRIVATE_DEPS absl::inlined_vector)
