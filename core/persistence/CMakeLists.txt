gossamer_layer(persistence
  SOURCES aof_batch.cc aof_manifest.cc command_writer.cc function_payload.cc lzf.cc packed_values.cc rdb_reader.cc
    compression.cc compression_frames.cc compression_frames.h rdb_command.cc rdb_command.h rdb_file.cc
    rdb_stream.cc rdb_writer.cc snapshot.cc value_encoder.h
    rdb_forms.cc rdb_forms.h rdb_templates.cc rdb_templates.h roaring.cc roaring.h
    rdb_path_hash.cc rdb_path_hash.h
  HEADERS aof_batch.h aof_checksum.h aof_manifest.h command_writer.h function_payload.h lzf.h packed_values.h pending_import.h
    compression.h rdb_file.h
    rdb_cursor.h rdb_format.h rdb_reader.h rdb_stream.h rdb_writer.h snapshot.h
  DEPS gossamer::keyspace absl::status absl::statusor
  PRIVATE_DEPS Compression::lz4 Compression::zstd)
