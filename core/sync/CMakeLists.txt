gossamer_layer(sync
  SOURCES
    command_checks.cc command_checks.h
    mode_switch.cc mode_switch.h
    participant.cc participant.h
    record_search.cc record_search.h
    removal.cc removal.h
    roles/candidate.cc roles/candidate.h
    roles/committee.cc roles/committee.h
    roles/contacts.cc roles/contacts.h
    roles/context.h
    roles/departure.cc roles/departure.h
    roles/election.cc roles/election.h
    roles/explain.cc roles/explain.h
    roles/follower.cc roles/follower.h
    roles/leader.cc roles/leader.h
    roles/log_tail.cc roles/log_tail.h
    roles/primary.cc roles/primary.h
    roles/witness.cc roles/witness.h
    state/eligibility.cc state/eligibility.h
    state/fields.cc state/fields.h
    state/lease_promise.h
    state/message.cc state/message.h
    state/mode.cc state/mode.h
    state/node_ids.h
    state/options.h
    state/peer_states.cc state/peer_states.h
    state/record.cc state/record.h
    state/shard_facts.cc state/shard_facts.h
    state/state_file.cc state/state_file.h
    state/status.h
    state/store.cc state/store.h
    state/view.h
  DEPS gossamer::cluster gossamer::replication absl::statusor)
