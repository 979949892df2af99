gossamer_layer(replication
  SOURCES replica_session.cc replication_log.cc stored_position.cc
  HEADERS replica_session.h replication_log.h stored_position.h
  DEPS gossamer::resp absl::status)
