gossamer_layer(storage
  SOURCES aof_files.cc append_only_file.cc append_only_rewrite.cc append_only_start.cc background_job.cc damaged_files.cc outdated_aof.cc
          pending_batch.cc snapshot_comparer.cc snapshot_header.cc start_loader.cc start_loader_ends.cc storage_options.cc
  HEADERS aof_files.h append_only_file.h background_job.h damaged_files.h outdated_aof.h pending_batch.h snapshot_comparer.h
          snapshot_header.h start_loader.h storage.h storage_options.h
  DEPS gossamer::commands absl::cleanup absl::statusor)
