gossamer_layer(sync
  SOURCES
    committee.cc committee.h
    creation.cc creation.h
    election.cc election.h
    fields.cc fields.h
    leader.cc leader.h
    log_tail.cc log_tail.h
    message.cc message.h
    options.h
    participant.cc participant.h
    participant_commands.cc
    participant_foreign.cc
    participant_status.cc
    participant_succession.cc
    peer_states.cc
    peer_states.h
    record.cc record.h
    state_file.cc state_file.h
    status.h
    store.cc store.h
    view.h
  DEPS gossamer::cluster gossamer::replication absl::statusor)
