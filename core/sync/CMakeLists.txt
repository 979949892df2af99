gossamer_layer(sync
  SOURCES
    candidate.cc candidate.h
    command_checks.cc command_checks.h
    committee.cc committee.h
    contacts.cc contacts.h
    context.h
    departure.cc departure.h
    election.cc election.h
    eligibility.cc eligibility.h
    explain.cc explain.h
    fields.cc fields.h
    follower.cc follower.h
    leader.cc leader.h
    lease_promise.h
    log_tail.cc log_tail.h
    message.cc message.h
    mode.cc mode.h
    mode_switch.cc mode_switch.h
    options.h
    participant.cc participant.h
    peer_states.cc peer_states.h
    primary.cc primary.h
    record.cc record.h
    record_search.cc record_search.h
    removal.cc removal.h
    restart_wait.cc restart_wait.h
    shard_facts.cc shard_facts.h
    state_file.cc state_file.h
    status.h
    store.cc store.h
    view.h
    witness.cc witness.h
  DEPS gossamer::cluster gossamer::replication absl::statusor)
