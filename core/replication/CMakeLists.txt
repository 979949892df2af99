gossamer_layer(replication
  SOURCES history_checksum.cc log_term.cc replica_session.cc replication_log.cc stored_position.cc
  HEADERS history_checksum.h log_term.h replica_session.h replication_log.h stored_position.h
  DEPS gossamer::resp absl::status)
