# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards, 20ms apart. Fourteen primaries are killed, so every election needs
# all remaining voters.
#
# T = 15s. Each replica requests votes once, in its own epoch. The limit allows three cron ticks and
# three round trips.
#
# Fails with: elections-queue
version: 1
name: all_at_once
about: Fourteen shards elect at the same time, and no election is lost.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network: {latency: 20ms}
duration: 70s
timeline:
  - {at: 40s, fault: kill, target: {role: primary, count: 14}}
expect:
  - {state: ok, within: 15.5s, after: 40s}
  - {event: election-started, min: 14, max: 14}
  - {invariant: all}
