gossamer_layer(storage
  SOURCES aof_files.cc append_only_file.cc append_only_rewrite.cc background_job.cc outdated_aof.cc snapshot_comparer.cc snapshot_header.cc
          start_loader.cc storage_options.cc
  HEADERS aof_files.h append_only_file.h background_job.h outdated_aof.h snapshot_comparer.h snapshot_header.h start_loader.h
          storage.h storage_options.h
  DEPS gossamer::commands absl::cleanup absl::statusor)
