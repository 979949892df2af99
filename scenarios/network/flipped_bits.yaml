# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards. For a minute, every tenth message from and to the primaries
# arrives with a flipped bit. The cluster bus relies on the TCP checksum and has none of its own, so
# most such messages are accepted. Slots can change owners, nodes can be misidentified, and views
# can differ permanently about unclaimed slots, so convergence is not expected. An epoch that is
# more than 2^32 ahead is rejected, because one flipped bit could nearly exhaust the epochs. Votes
# and disks remain correct.
#
# T = 5s. No bound depends on time.
#
# Fails with: epochs-unbounded
version: 1
name: flipped_bits
about: Flipped bits in bus messages do not exhaust the epochs.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 60s, fault: corrupt, target: {nodes: 0-14}, probability: 10%}
expect:
  - {event: bad-frame, min: 1}
  - {event: epoch-refused, min: 1}
  - {invariant: vote_once}
  - {invariant: durable_vote}
  - {invariant: epochs_monotonic}
