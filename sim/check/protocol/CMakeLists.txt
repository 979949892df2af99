gossamer_layer(sim_check
  SOURCES
    common/checker.cc
    common/cluster_probe.cc
    common/disturbance.cc
    common/failover_obstacle.cc
    common/node_conditions.cc
    common/reach.cc
    common/unserved_cause.cc
    safety/bounded_tables.cc
    safety/durable_vote.cc
    safety/durable_claim.cc safety/durable_claim.h
    safety/epoch_owner.cc
    safety/epochs_monotonic.cc
    safety/failover_ends.cc
    safety/fit_replica.cc
    safety/forgotten_stay.cc
    safety/fresh_views.cc safety/fresh_views.h
    safety/lost_writes.cc
    safety/minority_stops.cc
    safety/needed_changes.cc safety/needed_changes.h
    safety/internal_state.cc safety/internal_state.h
    safety/one_owner.cc
    safety/one_writer.cc
    safety/quorum_fail.cc
    safety/quorum_win.cc
    safety/replication_tree.cc
    safety/saved_state.cc
    safety/shard_settles.cc
    safety/vote_once.cc
    liveness/convergence.cc
    liveness/one_primary.cc
    liveness/progress.cc
    liveness/promptness.cc
    liveness/sync_progress.cc
    liveness/viability.cc
    quality/false_fail.cc
    checkers.cc
    # Internal headers, which are not installed.
    liveness/progress.h
    liveness/promptness.h
    liveness/sync_progress.h
    liveness/viability.h
    safety/program_failures.h
    common/failover_obstacle.h
    common/node_conditions.h
    common/unserved_cause.h
  HEADERS
    common/checker.h
    common/cluster_probe.h
    common/disturbance.h
    common/reach.h
    safety/bounded_tables.h
    safety/durable_vote.h
    safety/epoch_owner.h
    safety/late_votes.h
    safety/epochs_monotonic.h
    safety/failover_ends.h
    safety/fit_replica.h
    safety/forgotten_stay.h
    safety/lost_writes.h
    safety/minority_stops.h
    safety/one_owner.h
    safety/one_writer.h
    safety/quorum_fail.h
    safety/quorum_win.h
    safety/replication_tree.h
    safety/saved_state.h
    safety/shard_settles.h
    safety/vote_once.h
    liveness/convergence.h
    liveness/one_primary.h
    quality/false_fail.h
    checkers.h
  DEPS gossamer::sim_evidence gossamer::sim_model gossamer::cluster
  PRIVATE_DEPS absl::strings absl::str_format)
